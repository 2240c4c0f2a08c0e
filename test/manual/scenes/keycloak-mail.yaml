setup: |
  spec_of keycloak > cluster.yaml
  shoal apply cluster.yaml
input:
  shoal secret set: a-typed-value
