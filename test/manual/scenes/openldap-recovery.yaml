packages: directory
setup: |
  echo a-typed-value | shoal secret set ldap-admin
  spec_of openldap > cluster.yaml
  shoal apply cluster.yaml
varies:
  # Random IDs, and the measured lag and clock.
  service report: '\d+(?= +open)|[\d.]+ +-?[\d.]+(?= +-$)'
