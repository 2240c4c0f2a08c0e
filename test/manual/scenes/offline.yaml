skip:
  shoal package: needs a package mirror; the lab's hosts-offline runs it
