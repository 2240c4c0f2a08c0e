skip:
  cat /srv: runs on a node
