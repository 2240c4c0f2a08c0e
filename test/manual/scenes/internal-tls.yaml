needsHosts:
  shoal certificate show: only real nodes hold certificates
