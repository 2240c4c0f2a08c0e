setup: |
  # on web-2
  systemctl stop shoal-agent
  cp -a /var/lib/shoal /tmp
  mount -t tmpfs -o size=64m tmpfs /var/lib/shoal
  cp -a /tmp/shoal /var/lib
  systemctl start shoal-agent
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
