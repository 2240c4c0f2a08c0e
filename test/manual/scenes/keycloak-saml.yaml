setup: |
  spec_of keycloak > cluster.yaml
  shoal apply cluster.yaml
