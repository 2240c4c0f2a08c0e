setup: |
  sh $REPOSITORY/test/manual/scenes/make-build.sh
  echo 0123456789abcdef > key.txt
