# yaml-language-server: $schema=/usr/share/doc/shoal/docs/schemas/cluster.schema.json
# Two load balancers in front of three KrakenD gateways. Clients connect to lb-1 and lb-2. Shoal drains each gateway
# before it changes it, so that no request fails. See docs/guides/krakend.md and docs/guides/load-balancing.md.
cluster: shoal

rollout:
  gate: { observe: 10s, maxErrorRateIncrease: 0.01 }

services:
  gateway:
    blueprint: krakend
    nodes: [gw-1, gw-2, gw-3]
    params:
      hosts: ["http://10.0.0.20:8000", "http://10.0.0.21:8000"]
      rateLimit: { maxRate: 300, clientMaxRate: 30 }
      gateways: 3
      probes: [/status]
      endpoints:
        - { path: /status, backends: [{ urlPattern: /status }] }
        - { path: "/users/{id}", backends: [{ urlPattern: "/v1/users/{id}" }], timeout: 800ms }
        - path: /orders
          method: POST
          inputHeaders: [Authorization, Content-Type]
          backends: [{ urlPattern: /v1/orders, maxRate: 60 }]

  balancer:
    blueprint: haproxy
    nodes: [lb-1, lb-2]
    needs: [gateway]
    params:
      service: gateway
      backendPort: 8080
      checkPath: /__health
      retryOn: [500, 502, 503, 504]
