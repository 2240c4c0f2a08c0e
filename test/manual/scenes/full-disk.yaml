skip:
  A full disk: the lab test operate-disk fills a disk, and runs the remedy
