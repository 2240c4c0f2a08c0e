skip:
  system-update: needs pending updates; the lab's operate-system-update runs it
