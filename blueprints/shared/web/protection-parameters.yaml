#note `slowBody`: what bodyTimeout limits in this program.
protection:
  type: object
  properties:
    mode:
      type: string
      enum: ["off", dry-run, enforce]
      description: >-
        What happens to requests over a limit: enforce refuses them, and dry-run only marks them in the access log.
        Default: dry-run
    client:
      type: object
      properties:
        requestsPerSecond:
          type: integer
          minimum: 1
          maximum: 100000
          description: "Sustained number of requests per second that one client may send. Default: 50"
        burst:
          type: integer
          minimum: 1
          maximum: 100000
          description: "Number of requests that one client may send at once. Default: 4 times requestsPerSecond"
        connections:
          type: integer
          minimum: 1
          maximum: 65535
          description: "Maximum number of concurrent connections from one client. Default: 200"
      additionalProperties: false
      description: Limits for each client, which is an IPv4 address or an IPv6 /64
    network:
      type: object
      properties:
        requestsPerSecond:
          type: integer
          minimum: 1
          maximum: 100000
          description: "Sustained number of requests per second that one network may send. Default: 250"
        burst:
          type: integer
          minimum: 1
          maximum: 100000
          description: "Number of requests that one network may send at once. Default: 4 times requestsPerSecond"
        connections:
          type: integer
          minimum: 1
          maximum: 65535
          description: "Maximum number of concurrent connections from one network. Default: 1000"
      additionalProperties: false
      description: Limits for all clients of a network together, which is an IPv4 /24 or an IPv6 /48
    headerTimeout:
      type: string
      pattern: "^[1-9][0-9]{0,3}(ms|s|m)$"
      expected: a time such as 10s
      description: "How long a client may take to send a request's headers. Default: 10s"
    bodyTimeout:
      type: string
      pattern: "^[1-9][0-9]{0,3}(ms|s|m)$"
      expected: a time such as 10s
      description: "How long a client may <<slowBody>>. Default: 30s"
    maxHeaderSize:
      type: string
      pattern: "^([1-9]|[12][0-9]|30)k$"
      expected: a size from 1k to 30k
      description: "Largest size of a request's URL and headers together. Default: 24k"
    allow:
      type: array
      items:
        type: string
        pattern: "^(?:(?:(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(?:\\.(?=[0-9])|(?![0-9.]))){4}(?:/(?:3[0-2]|[12]?[0-9]))?|(?=[0-9A-Fa-f:]*::|(?:[0-9A-Fa-f]+:){7}[0-9A-Fa-f])(?!.*::.*::|.*:::)(?:[0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f]{0,4}(?:/(?:12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$"
        expected: an address or a network such as 10.0.0.0/8
      uniqueItems: true
      maxItems: 1000
      description: IP addresses and networks that are exempt from the limits on requests and connections
  additionalProperties: false
  default: {}
  description: Rate limits and timeouts against floods and slow clients. Each node counts requests separately
