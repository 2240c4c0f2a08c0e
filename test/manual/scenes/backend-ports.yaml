needsHosts:
  Set it up: reachableFrom needs a node that may change its firewall
