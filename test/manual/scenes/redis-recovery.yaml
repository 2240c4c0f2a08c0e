setup: |
  echo a-typed-value | shoal secret set cache-password
  spec_of redis > cluster.yaml
  shoal apply cluster.yaml
varies:
  # The measured lag and clock.
  service report: '[\d.]+(?= +running)|(?<=running +3 +)-?[\d.]+'
