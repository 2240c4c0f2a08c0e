spares: [c2]
before:
  apt install: |
    cp cluster.age shoal-backup.key /etc/shoal/controller.yaml /mnt/backups
    # on c2
    cp /opt/shoal-packages/*.deb /mnt/backups/* .
  shoal restore: |
    # on c2
    cp controller.yaml /etc/shoal
onNode:
  Restore it on the new host: c2
  Call the nodes: c2
