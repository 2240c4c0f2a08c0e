skip:
  shoal drift: needs a file that was edited on a node
