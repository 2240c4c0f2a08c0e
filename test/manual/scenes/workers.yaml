setup: |
  sh $REPOSITORY/test/manual/scenes/make-build.sh
needsHosts:
  shoal service ls: only real nodes count requests
