setup: |
  echo '{ cluster: shoal, services: { web: { blueprint: nginx, nodes: all } } }' > cluster.yaml
  shoal apply cluster.yaml
input:
  shoal secret set: a-token-of-the-collector
