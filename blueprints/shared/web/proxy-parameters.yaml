trustedProxies:
  type: array
  items:
    type: string
    pattern: "^(?:(?:(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(?:\\.(?=[0-9])|(?![0-9.]))){4}(?:/(?:3[0-2]|[12]?[0-9]))?|(?=[0-9A-Fa-f:]*::|(?:[0-9A-Fa-f]+:){7}[0-9A-Fa-f])(?!.*::.*::|.*:::)(?:[0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f]{0,4}(?:/(?:12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$"
    expected: an address or a network such as 10.0.0.0/8
  uniqueItems: true
  default: []
  description: >-
    IP addresses and networks of proxies in front of this service, such as a CDN, whose X-Forwarded headers are
    trusted to identify the client. The service's load balancers in this cluster are always trusted
trustUserHeaders:
  type: boolean
  default: false
  description: >-
    Pass on X-Forwarded-User and the other identity headers of trustedProxies. Only set this if all of them replace
    those of clients, as a login proxy does and a CDN doesn't
