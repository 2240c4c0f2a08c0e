#note One service of the spec, without sites.
service:
  type: string
  basic: true
  pattern: "^(|[A-Za-z0-9][A-Za-z0-9-]{0,62})$"
  expected: a service's name, as in the spec
  refersTo: service
  default: ""
  description: Service of the spec that gets all requests that belong to no virtual host; without it they get a 404
backendPort:
  type: integer
  minimum: 0
  maximum: 65535
  default: 0
  formerName: port
  description: "TCP port that this service listens on, on each of its nodes. Default: its parameter listenPort or port"
paths:
  type: array
  items:
    type: object
    properties:
      path:
        {
          type: string,
          pattern: "^(/[A-Za-z0-9._~-]+)+$",
          expected: a path such as /api without a slash at its end,
        }
      service:
        {
          type: string,
          pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$",
          expected: a service's name,
          refersTo: service,
        }
      port: { type: integer, minimum: 1, maximum: 65535 }
      rewrite: { type: string, pattern: "^(/[A-Za-z0-9._~-]*)+$", expected: a path such as /v2 or / }
    required: [path, service, port]
    additionalProperties: false
  default: []
  description: >-
    Paths that go to other services: the path itself and all below it, the longest first; rewrite takes the path's place in what the service is asked for
listenPort:
  type: integer
  basic: true
  minimum: 1
  maximum: 65535
  default: 80
  description: TCP port for HTTP
