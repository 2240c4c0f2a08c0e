skip:
  psql: runs on a node
