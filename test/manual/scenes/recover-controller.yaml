spares: [c2]
setup: |
  # on controller
  apply_shop Hello
  shoal backup key > /mnt/backups/shoal-backup.key
  shoal backup --output /mnt/backups/cluster.age
  apply_shop Welcome
  sleep 1 # The controller gathers changes for a moment before it sends nodes their copy.
  systemctl disable --now shoal-controller
  # on c2
  cp /opt/shoal-packages/*.deb /mnt/backups/* .
onNode:
  If the host is lost: c2
skip:
  Recognize the situation: needs an outage of a year, as in the lab's outage-year-365
  Check the cluster: needs an outage of a year, as in the lab's outage-year-365
