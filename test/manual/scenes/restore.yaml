setup: |
  apply_shop Hello
  shoal backup key > shoal-backup.key
  shoal backup --output cluster.age
  apply_shop Welcome
  sleep 1 # The controller gathers changes for a moment before it sends nodes their copy.
before:
  # The page shows both choices.
  recovery apply: |
    shoal restore cluster.age --key shoal-backup.key --yes
    wait_for sh -c 'shoal recovery show | grep "Newer state"'
needsHosts:
  shoal restore: needs an installed controller
  shoal recovery: needs an installed controller
