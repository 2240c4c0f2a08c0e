needsHosts:
  shoal firewall show: only real nodes refuse connections
