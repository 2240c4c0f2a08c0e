#note One service of the spec, without sites.
service:
  type: string
  basic: true
  pattern: "^(|[A-Za-z0-9][A-Za-z0-9-]{0,62})$"
  expected: a service's name, as in the spec
  refersTo: service
  default: ""
  description: Service that receives all requests that match no virtual host. Without it, those requests get a 404
backendPort:
  type: integer
  minimum: 0
  maximum: 65535
  default: 0
  formerName: port
  description: "TCP port of the service that the parameter service names. Default: that service's listenPort or port"
paths:
  type: array
  items:
    type: object
    properties:
      path:
        type: string
        pattern: "^(/[A-Za-z0-9._~-]+)+$"
        expected: a path such as /api without a slash at its end
        description: Path to match, including all paths below it
      service:
        type: string
        pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$"
        expected: a service's name
        refersTo: service
        description: Service that receives the requests for this path
      port:
        type: integer
        minimum: 1
        maximum: 65535
        description: TCP port that the service listens on
      rewrite:
        type: string
        pattern: "^(/[A-Za-z0-9._~-]*)+$"
        expected: a path such as /v2 or /
        description: Path that replaces the matched prefix in the request to the service
    required: [path, service, port]
    additionalProperties: false
  default: []
  description: >-
    Path prefixes that go to other services, for requests that match no virtual host. The longest matching prefix
    wins
preferSite:
  type: boolean
  default: false
  description: >-
    Send traffic only to the instances in the load balancer's own location, while at least half of them are healthy.
    Instances elsewhere are backups. It applies to all backends that are services
listenPort:
  type: integer
  basic: true
  minimum: 1
  maximum: 65535
  default: 80
  description: TCP port for HTTP
