nodes: [web-1]
setup: |
  cp -r $REPOSITORY/test/interop/frameworks/django project; cd project
