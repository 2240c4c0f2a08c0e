setup: |
  sed -n '/^# cluster.yaml/,/^```/p' $REPOSITORY/docs/guides/rollouts.md | grep -v '```' > cluster.yaml
  sed s/Welcome/Hello/ cluster.yaml | shoal apply -
