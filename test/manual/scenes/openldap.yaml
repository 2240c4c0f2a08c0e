input:
  shoal secret set: a-typed-value
skip:
  ldapwhoami: runs on a node
