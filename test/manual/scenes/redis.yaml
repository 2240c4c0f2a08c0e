setup: |
  # on web-2
  export REDISCLI_AUTH=a-typed-value
input:
  shoal secret set: a-typed-value
onNode:
  redis-cli: web-2
numbersVary:
  service report: the lag is measured
