skip:
  shoal restore: needs an installed controller; the lab's operate-restore runs it
  shoal recovery: needs an installed controller; the lab's operate-restore runs it
