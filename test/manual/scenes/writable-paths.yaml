nodes: [web-1, web-2]
setup: |
  sh $REPOSITORY/test/manual/scenes/make-build.sh
