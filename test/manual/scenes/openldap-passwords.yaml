packages: directory
setup: |
  echo a-typed-value | shoal secret set ldap-admin
  spec_of openldap > cluster.yaml
  shoal apply cluster.yaml
