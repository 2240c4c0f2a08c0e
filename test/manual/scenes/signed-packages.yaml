nodes: [web-1]
before:
  upgrade sign: cp /opt/shoal-packages/*.deb .
needsHosts:
  upgrade sign: needs packages
