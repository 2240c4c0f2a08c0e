packages: directory
before:
  cat /srv: |
    # on web-1
    echo hello > /srv/uploads/note.txt
onNode:
  cat /srv: web-2
