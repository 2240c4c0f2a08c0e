smallDisk: [web-2]
setup: |
  # on controller
  apply_shop Hello
  # on web-2
  ! cat /dev/zero > /var/lib/shoal/filler
  # on controller
  ! apply_shop Welcome
before:
  rollout retry: |
    # on web-2
    rm /var/lib/shoal/filler
onNode:
  /var: web-2
needsHosts:
  A full disk: needs a disk to fill
