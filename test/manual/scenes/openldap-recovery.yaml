packages: directory
setup: |
  echo a-typed-value | shoal secret set ldap-admin
  sed -n '/^# cluster.yaml/,/^```/p' $REPOSITORY/docs/guides/openldap.md | sed '$d' > cluster.yaml
  shoal apply cluster.yaml
numbersVary:
  service report: the IDs are random
