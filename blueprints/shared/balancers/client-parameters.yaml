clientTimeout:
  type: string
  pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
  expected: a time such as 60s
  default: 60s
  description: >-
    How long a client may stall while it sends a request or reads a response before its connection is closed
idleTimeout:
  type: string
  pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
  expected: a time such as 65s
  default: 65s
  description: How long an idle client connection stays open between two requests (the keep-alive timeout)
