setup: |
  sh $REPOSITORY/test/manual/scenes/make-build.sh
  cp build/server shop
