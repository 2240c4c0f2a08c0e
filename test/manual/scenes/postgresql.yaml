input:
  shoal secret set: a-typed-value
numbersVary:
  db switchover: either replica can become synchronous
