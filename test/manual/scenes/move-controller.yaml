skip:
  systemctl: needs a second host, as in the lab's operate-move
  shoal restore: needs a second host, as in the lab's operate-move
  take-over: needs a second host, as in the lab's operate-move
