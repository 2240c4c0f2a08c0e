setup: |
  echo a-typed-value | shoal secret set db-password
  spec_of postgresql > cluster.yaml
  shoal apply cluster.yaml
