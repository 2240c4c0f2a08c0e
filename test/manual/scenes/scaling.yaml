packages: containers
setup: |
  [ -e app.tar ] || sh $REPOSITORY/test/manual/scenes/make-image.sh
  shoal image add app.tar
