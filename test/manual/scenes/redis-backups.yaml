setup: |
  echo a-typed-value | shoal secret set cache-password
  spec_of redis > cluster.yaml
  shoal apply cluster.yaml
varies:
  # Any node can make it.
  cache backup: '(?<=cache_)web-\d'
