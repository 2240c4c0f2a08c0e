nodes: [web-1, web-2]
setup: |
  mkdir redmine; cd redmine; echo never started > config.ru
input:
  shoal secret set: a-first-password
skip:
  Get the application: needs Debian's packages
