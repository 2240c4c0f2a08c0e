input:
  shoal secret set: a-typed-value
varies:
  # Either replica can become synchronous.
  db switchover: "web-[13](?= is its)"
