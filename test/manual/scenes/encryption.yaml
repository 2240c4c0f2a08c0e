packages: sites
setup: |
  echo '{ cluster: shoal, services: {} }' > cluster.yaml
  shoal apply cluster.yaml
needsHosts:
  Check it: only real nodes have tunnels
