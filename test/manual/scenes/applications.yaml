setup: |
  sh $REPOSITORY/test/manual/scenes/make-build.sh
  sed 's|^exec|cd /tmp; touch healthz; exec|' build/server > shop; chmod +x shop
