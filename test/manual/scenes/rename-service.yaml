setup: |
  sh $REPOSITORY/test/manual/scenes/make-build.sh
  spec_of deploy > cluster.yaml
  shoal deploy shop ./build --spec cluster.yaml
