input:
  shoal secret set: a-typed-value
skip:
  redis-cli: runs on a node
