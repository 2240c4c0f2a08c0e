setup: |
  echo a-typed-value | shoal secret set db-password
  sed -n '/^# cluster.yaml/,/^```/p' $REPOSITORY/docs/guides/postgresql.md | sed '$d' > cluster.yaml
  shoal apply cluster.yaml
