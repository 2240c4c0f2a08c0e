setup: |
  spec_of keycloak-adopt | sed '/^  id:/,$d' > cluster.yaml
  shoal apply cluster.yaml
