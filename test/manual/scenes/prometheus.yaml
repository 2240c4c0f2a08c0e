packages: servers
setup: |
  # on controller
  apt-get install -y --no-install-recommends prometheus
  wait_for curl -f 127.0.0.1:9090/-/ready
needsHosts:
  Set up Prometheus: needs Prometheus
