setup: |
  echo '{ cluster: shoal, services: { web: { blueprint: nginx, nodes: all, params: { listenPort: 8080 } } } }' | shoal apply -
  # on web-2
  sh $REPOSITORY/test/manual/scenes/break-checkout.sh
needsHosts:
  Follow an error to its cause: needs traffic
varies:
  # Requests keep arriving.
  shoal status: '\d+(?= %)'
  --fields: '\d+(?= +100\.0%)'
