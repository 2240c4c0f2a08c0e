setup: |
  echo a-typed-value | shoal secret set db-password
  spec_of postgresql > cluster.yaml
  shoal apply cluster.yaml
before:
  shoal service run db backup: timeout 120 sh -c 'until shoal service run db backups | grep -q full; do sleep 2; done'
varies:
  # The backups' names and sizes.
  db backup: '\d{8}-\d{6}|\d+$'
