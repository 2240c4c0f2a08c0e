setup: |
  spec_of rollouts > cluster.yaml
  sed s/Welcome/Hello/ cluster.yaml | shoal apply -
before:
  shoal rollout show: until shoal rollout show | grep awaiting-promotion; do sleep 0.2; done
