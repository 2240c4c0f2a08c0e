skip:
  Change the limits: runs on a node
