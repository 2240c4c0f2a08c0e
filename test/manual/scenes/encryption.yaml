packages: sites
setup: |
  echo '{ cluster: shoal, services: {} }' > cluster.yaml
  shoal apply cluster.yaml
needsHosts:
  Turn it on: only real nodes have tunnels
