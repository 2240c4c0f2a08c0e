setup: |
  echo a-typed-value | shoal secret set db-password
  sed -n '/^# cluster.yaml/,/^```/p' $REPOSITORY/docs/guides/postgresql.md | sed '$d' > cluster.yaml
  shoal apply cluster.yaml
before:
  shoal service run db backup: timeout 120 sh -c 'until shoal service run db backups | grep -q full; do sleep 2; done'
numbersVary:
  db backup: names and sizes of backups differ
