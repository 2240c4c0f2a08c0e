nodes: [web-1, web-2]
setup: |
  # on controller
  block_of ../start/tutorial '# cluster.yaml' > tutorial.yaml
  shoal apply tutorial.yaml
  shoal service rm balancer --yes
  shoal service rm shop --yes
varies:
  shoal deploy: '(?<=revision )\d+|cluster, '
