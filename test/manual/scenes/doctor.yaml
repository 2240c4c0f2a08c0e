setup: |
  # on controller
  apt-get install -y nftables
  nft 'add table inet closed; add chain inet closed output { type filter hook output priority 0; }'
  nft add rule inet closed output oif lo tcp dport 9896 reject with tcp reset
before:
  --bundle: nft delete table inet closed
varies:
  # They depend on this machine, for example on its free space.
  shoal doctor: '\d+ warnings?$'
