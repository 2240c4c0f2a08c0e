packages: protection
needsHosts:
  shoal node: asks a real load balancer
