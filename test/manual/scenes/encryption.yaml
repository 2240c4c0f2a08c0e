packages: sites
# The lab's nodes are in one private network, so they get no tunnel unasked.
setup: |
  echo '{ cluster: shoal, network: { encryption: wireguard }, services: {} }' > cluster.yaml
  shoal apply cluster.yaml --detach
  wait_for sh -c 'shoal rollout ls | grep -q succeeded'
needsHosts:
  Check it: only real nodes have tunnels
