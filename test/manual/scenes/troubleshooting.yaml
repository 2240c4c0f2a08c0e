skip:
  Follow an error to its cause: needs traffic, and a file that was edited on a node
