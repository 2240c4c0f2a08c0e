setup: |
  sh $REPOSITORY/test/manual/scenes/make-build.sh
before:
  --reason: echo Welcome. > build/index.html
