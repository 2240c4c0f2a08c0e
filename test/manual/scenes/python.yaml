nodes: [web-1, web-2]
setup: |
  # on controller
  block_of ../start/tutorial '# cluster.yaml' > tutorial.yaml
  shoal apply tutorial.yaml
  shoal service rm balancer --yes
  shoal service rm shop --yes
variesOnHosts: # The page shows a cluster that never ran the tutorial.
  shoal deploy: '(?<=revision )\d+|^\+ (cluster|create|certificate shop).*\n|^To undo it.*\n'
