packages: directory
onNode:
  LDAPCONF: web-1
  ldapwhoami: web-1
numbersVary:
  service report: the IDs are random
