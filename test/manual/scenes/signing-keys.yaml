needsHosts:
  shoal key: only real nodes confirm keys
