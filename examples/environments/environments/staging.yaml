cluster: staging
rollout:
  watch: 30s
