skip:
  shoal alert test: needs a chat server
