setup: |
  spec_of rollouts > cluster.yaml
  sed s/Welcome/Hello/ cluster.yaml | shoal apply -
