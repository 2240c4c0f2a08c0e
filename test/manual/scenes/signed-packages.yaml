skip:
  upgrade sign: needs packages; the lab's operate-upgrade runs it
