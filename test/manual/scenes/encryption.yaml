packages: sites
setup: |
  echo '{ cluster: shoal, services: {} }' > cluster.yaml
  shoal apply cluster.yaml
needsHosts:
  shoal network --wait: only real nodes have tunnels
