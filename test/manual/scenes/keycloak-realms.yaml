setup: |
  sed -n '/^# cluster.yaml/,/^```/p' $REPOSITORY/docs/guides/keycloak.md | sed '$d' > cluster.yaml
  shoal apply cluster.yaml
input:
  shoal secret set: a-typed-value
