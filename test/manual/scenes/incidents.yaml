setup: |
  echo '{ cluster: shoal, services: { web: { blueprint: nginx, nodes: all, params: { listenPort: 8080 } } } }' | shoal apply -
  # on web-2
  sh $REPOSITORY/test/manual/scenes/break-checkout.sh
  # on controller
  until shoal incident show > /dev/null 2>&1; do sleep 1; done
needsHosts:
  See what is wrong: needs traffic
varies:
  # Requests keep arriving.
  shoal incident show: '\d+(?= %)'
