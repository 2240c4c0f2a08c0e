setup: apply_shop Hello
before:
  readdress: |
    shoal rollout watch
    shoal node rename shop-1 web-1
    shoal rollout watch
    # on web-1
    ip address add 10.1.0.7/24 dev host0
    # on controller,web-2,web-3
    ip route add 10.1.0.0/24 dev host0
needsHosts:
  readdress: needs a second address
