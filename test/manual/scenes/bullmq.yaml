nodes: [web-1]
setup: |
  cp -r $REPOSITORY/test/interop/frameworks/bullmq project; cd project
