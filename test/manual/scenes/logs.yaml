setup: |
  echo '{ cluster: shoal, services: { web: { blueprint: nginx, nodes: all, params: { listenPort: 8080 } } } }' | shoal apply -
  # on web-2
  sh $REPOSITORY/test/manual/scenes/break-checkout.sh
varies:
  # Requests keep arriving.
  --usage: '(?<=B +)\d+'
