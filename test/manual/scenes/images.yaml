setup: |
  sh $REPOSITORY/test/manual/scenes/make-image.sh
skip:
  shoal package fetch: needs a package source
