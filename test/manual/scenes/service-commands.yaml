setup: |
  sh $REPOSITORY/test/manual/scenes/make-build.sh
  sed -n '/^# cluster.yaml/,/^```/p' $REPOSITORY/docs/guides/deploy.md | grep -v '```' > cluster.yaml
  shoal deploy shop ./build --spec cluster.yaml
