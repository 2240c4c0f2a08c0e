skip:
  shoal doctor: the lab test operate-doctor runs it
