packages: directory
onNode:
  LDAPCONF: web-1
  ldapwhoami: web-1
