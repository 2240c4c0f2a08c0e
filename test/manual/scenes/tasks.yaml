setup: |
  sh $REPOSITORY/test/manual/scenes/make-build.sh
