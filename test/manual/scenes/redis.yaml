setup: |
  # on web-2
  export REDISCLI_AUTH=a-typed-value
input:
  shoal secret set: a-typed-value
onNode:
  redis-cli: web-2
varies:
  # The measured lag and clock.
  service report: '[\d.]+(?= +running)|(?<=running +3 +)-?[\d.]+'
