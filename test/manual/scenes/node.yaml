nodes: [web-1]
setup: |
  cp -r $REPOSITORY/test/interop/frameworks/node project; cd project
