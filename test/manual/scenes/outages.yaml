skip:
  --local: runs on a node
