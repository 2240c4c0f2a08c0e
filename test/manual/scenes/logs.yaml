skip:
  shoal logs: needs a service with failed requests
