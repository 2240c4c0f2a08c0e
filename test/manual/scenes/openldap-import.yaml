skip:
  ldappasswd: runs on a node
