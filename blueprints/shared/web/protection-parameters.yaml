#note `slowBody`: what bodyTimeout limits in this program.
protection:
  type: object
  properties:
    mode:
      type: string
      enum: ["off", dry-run, enforce]
      description: "dry-run refuses nothing, and marks requests over a limit in the access log. Default: dry-run"
    client:
      type: object
      properties:
        requestsPerSecond: { type: integer, minimum: 1, maximum: 100000, description: "Default: 50" }
        burst:
          type: integer
          minimum: 1
          maximum: 100000
          description: "Requests that may come at once. Default: 4 times requestsPerSecond"
        connections: { type: integer, minimum: 1, maximum: 65535, description: "Default: 200" }
      additionalProperties: false
      description: Limits for each IPv4 address or IPv6 /64
    network:
      type: object
      properties:
        requestsPerSecond: { type: integer, minimum: 1, maximum: 100000, description: "Default: 250" }
        burst:
          type: integer
          minimum: 1
          maximum: 100000
          description: "Requests that may come at once. Default: 4 times requestsPerSecond"
        connections: { type: integer, minimum: 1, maximum: 65535, description: "Default: 1000" }
      additionalProperties: false
      description: Limits for each IPv4 /24 or IPv6 /48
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
      description: Addresses and networks without limits on requests and connections
  additionalProperties: false
  default: {}
  description: Limits against floods and slow clients. Each node counts for itself
