packages: directory
setup: |
  echo a-typed-value | shoal secret set ldap-admin
  spec_of openldap > cluster.yaml
  shoal apply cluster.yaml
  # on web-1
  export LDAPCONF=/etc/shoal-openldap-client/ldap-client/ldap.conf
input:
  ldappasswd: "her-password\nher-password\na-typed-value"
onNode:
  ldappasswd: web-1
