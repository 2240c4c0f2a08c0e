clientTimeout:
  type: string
  pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
  expected: a time such as 60s
  default: 60s
  description: How long a client may be silent while it sends a request or takes an answer
idleTimeout:
  type: string
  pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
  expected: a time such as 65s
  default: 65s
  description: How long a client's connection is kept between two requests
