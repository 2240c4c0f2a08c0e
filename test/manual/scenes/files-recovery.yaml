skip:
  files-content: runs on a node
