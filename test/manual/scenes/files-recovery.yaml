packages: directory
setup: |
  spec_of files > cluster.yaml
  shoal apply cluster.yaml
  # on web-1
  echo hello > /srv/uploads/note.txt
  echo other > /srv/uploads/other.txt
  # on web-3
  timeout 60 sh -c 'until [ -e /srv/uploads/note.txt ]; do sleep 0.2; done'
  # on web-2
  timeout 60 sh -c 'until [ -e /srv/uploads/note.txt -a -e /srv/uploads/other.txt ]; do sleep 0.2; done'
  rm /srv/uploads/note.txt
onNode:
  files-content: web-2
