nodes: [web-1, web-2]
setup: |
  mkdir wiki; cd wiki; echo never started > index.php
input:
  shoal secret set: a-typed-password
skip:
  Get the application: needs Debian's packages
