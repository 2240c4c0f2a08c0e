spares: [web-4]
ssh: [web-4]
packages: servers
needsHosts:
  shoal node ls: lists the added host
