input:
  shoal secret set: a-typed-value
