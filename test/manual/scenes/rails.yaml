nodes: [web-1, web-2]
setup: |
  mkdir redmine; cd redmine; echo never started > config.ru
skip:
  Get the application: needs Debian's packages
