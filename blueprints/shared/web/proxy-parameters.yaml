trustedProxies:
  type: array
  items:
    type: string
    pattern: "^(?:(?:(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(?:\\.(?=[0-9])|(?![0-9.]))){4}(?:/(?:3[0-2]|[12]?[0-9]))?|(?=[0-9A-Fa-f:]*::|(?:[0-9A-Fa-f]+:){7}[0-9A-Fa-f])(?!.*::.*::|.*:::)(?:[0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f]{0,4}(?:/(?:12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$"
    expected: an address or a network such as 10.0.0.0/8
  uniqueItems: true
  default: []
  description: >-
    Addresses and networks of proxies before this service, besides its load balancers in this cluster: what they say of the client is believed, what others say is
    replaced (X-Forwarded-For, -Proto, -Host, -Port)
