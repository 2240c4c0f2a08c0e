spares: [web-4]
ssh: [web-4]
packages: servers
setup: |
  # on controller
  shoal host add ops@web-4
