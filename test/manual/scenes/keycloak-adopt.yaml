setup: |
  sed -n '/^# cluster.yaml/,/^```/p' $REPOSITORY/docs/guides/keycloak-adopt.md | sed '/^  id:/,$d' > cluster.yaml
  shoal apply cluster.yaml
