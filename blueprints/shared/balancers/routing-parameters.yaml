backends:
  type: object
  basic: true
  maxProperties: 200
  propertyNames:
    pattern: "^[a-z][a-z0-9-]{0,40}$"
    expected: a name of up to 41 characters from a-z, 0-9 and '-', starting with a letter
  additionalProperties:
    type: object
    title: Backend
    properties:
      service:
        type: string
        pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$"
        expected: a service's name
        refersTo: service
        description: Name of the service whose nodes receive the traffic
      port:
        type: integer
        minimum: 1
        maximum: 65535
        description: TCP port that the service listens on
      weights:
        type: object
        propertyNames: { title: Node }
        additionalProperties: { type: integer, title: Weight, minimum: 1, maximum: 100 }
        description: >-
          Relative share of the traffic by node name. A node with weight 3 gets three times as much as one that
          isn't listed
      servers:
        type: array
        minItems: 1
        maxItems: 100
        items:
          type: object
          title: Server
          properties:
            address:
              type: string
              pattern: "^([A-Za-z0-9][A-Za-z0-9.-]{0,252}|\\[[0-9A-Fa-f:.]+\\]):([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$"
              expected: host:port, such as 10.0.0.5:8080 or legacy.example:443
              description: Host name or IP address of the server, with its port
            weight:
              type: integer
              minimum: 1
              maximum: 100
              description: "Relative share of the traffic that this server gets. Default: 1"
          required: [address]
          additionalProperties: false
        description: Servers outside the cluster, instead of a service
      sticky:
        type: string
        enum: [none, ip, cookie]
        description: >-
          Session affinity: keep each client on one server, by its IP address or by a cookie. Default: none, or cookie
          for a PHP application with local sessions on several nodes
      stickyCookie:
        type: string
        pattern: "^[A-Za-z][A-Za-z0-9_]{0,62}$"
        expected: letters, digits and '_', beginning with a letter
        description: "Name of the cookie for session affinity. Default: shoal_ followed by the backend's name"
      readTimeout:
        type: string
        pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
        expected: a time such as 30s
        description: "How long to wait for more of this backend's response. Default: the load balancer's readTimeout"
      hostHeader:
        type: string
        pattern: "^[A-Za-z0-9][A-Za-z0-9.-]{0,252}(:[0-9]{1,5})?$"
        expected: a host name, with or without a port
        description: "Host header to send to the servers. Default: the one that the client sent"
      tls:
        type: object
        properties:
          serverName:
            type: string
            pattern: "^[A-Za-z0-9][A-Za-z0-9.-]{0,252}$"
            expected: a host name
            description: Host name that the servers' certificates must be valid for
          ca:
            type: string
            pattern: "^(system|cluster|/[A-Za-z0-9/._@+-]+)$"
            expected: system, cluster, or the path of a PEM file
            description: >-
              CA that issued the servers' certificates: system (default) for the host's trust store, cluster for the
              cluster's CA (needs clientCertificate), or the path of a PEM file
          clientCertificate:
            type: string
            pattern: &pem "^/[A-Za-z0-9/._@+-]+$"
            expected: &certificate "{ certificate: NAME }, or the path of a PEM file with chain and key"
            description: Client certificate that the load balancer presents to the servers
        required: [serverName]
        additionalProperties: false
        description: Connect to the servers with TLS, and verify their certificates
      checkPath:
        type: string
        pattern: "^/[A-Za-z0-9/._~?&=%-]*$"
        expected: a path such as /healthz
        description: >-
          Path for HTTP health checks, which each server must answer with 2xx or 3xx. Without it, a check only
          connects. Only for haproxy
      checkHost:
        type: string
        pattern: "^[A-Za-z0-9][A-Za-z0-9.-]{0,252}(:[0-9]{1,5})?$"
        expected: a host name, with or without a port
        description: >-
          Host header of the health checks. Default: hostHeader, tls.serverName, or the name of the backend's first
          virtual host
      primaryOnly:
        type: boolean
        description: >-
          Treat servers that fail checkPath as standbys, which get no connections and raise no alert. Only for TCP
          services on haproxy
      checkPort:
        type: integer
        minimum: 1
        maximum: 65535
        description: TCP port for health checks, if it differs from the port for traffic. Only for haproxy
      mirror:
        type: object
        properties:
          backend:
            type: string
            keyOf: backends
            description: Name of the backend that receives the copied requests
          percent:
            type: integer
            minimum: 1
            maximum: 100
            description: "Percentage of the requests to copy. Default: 100"
          methods:
            type: array
            minItems: 1
            uniqueItems: true
            items: { type: string, enum: [GET, HEAD, OPTIONS, POST, PUT, PATCH, DELETE] }
            description: "HTTP methods of the requests to copy. Default: GET and HEAD"
        required: [backend]
        additionalProperties: false
        description: Send copies of requests to another backend, and discard its responses. Only for nginx-lb
    additionalProperties: false
  default: {}
  description: Named groups of servers that virtual hosts and TCP services send traffic to
sites:
  type: array
  basic: true
  maxItems: 200
  items:
    type: object
    title: Virtual host
    properties:
      hosts: &hosts
        type: array
        minItems: 1
        maxItems: 100
        items:
          type: string
          title: Host name
          maxLength: 253
          pattern: "^(\\*\\.)?[A-Za-z0-9_-]{1,63}(\\.[A-Za-z0-9_-]{1,63})*$"
          expected: a host name such as shop.example or *.shop.example, without a port (international names as xn--)
        description: Host names. An exact name wins over a wildcard, and a longer wildcard over a shorter one
      tls:
        type: string
        pattern: *pem
        expected: *certificate
        certificateFor: hosts
        fallback: tlsCertificate
        basic: true
        description: "Certificate for HTTPS on these host names. Default: the load balancer's tlsCertificate"
      tlsRedirect:
        type: boolean
        description: "Redirect HTTP to HTTPS on this virtual host. Default: the load balancer's tlsRedirect"
      backend: &backend
        type: string
        basic: true
        keyOf: backends
        description: Send the traffic to this backend
      split: &split
        type: object
        minProperties: 1
        propertyNames: { title: Backend }
        additionalProperties: { type: integer, title: Percent, minimum: 0, maximum: 100 }
        description: Percentage of the requests that each backend gets, instead of a single backend
      splitBy: &splitBy
        type: string
        enum: [cookie, ip, request]
        description: >-
          How split chooses a backend: once for each visitor, who is known by a cookie or by the IP address, or anew
          for each request. Default: cookie
      redirect: &redirect
        type: string
        pattern: "^(https?://[A-Za-z0-9]|/)[A-Za-z0-9/._~:?#@!&()*+,;=%-]*$"
        expected: a path or URL, such as /identity or https://shop.example
        description: Redirect to this path or URL
      redirectStatus: &redirectStatus
        type: integer
        enum: [301, 302, 303, 307, 308]
        description: "HTTP status code of the redirect. Default: 302"
      keepPath: &keepPath
        type: boolean
        description: Append the request's path and query to the redirect
      clientCa:
        type: string
        pattern: *pem
        expected: the path of a PEM file
        description: >-
          Path of a PEM file with the CAs that issue client certificates for this virtual host. Default: the load
          balancer's clientCa
      #include shared/balancers/rule-parameters.yaml
      routes:
        type: array
        basic: true
        maxItems: 100
        items:
          type: object
          title: Route
          properties:
            path:
              type: string
              basic: true
              pattern: "^(/|(/[A-Za-z0-9._~-]+)+/?)$"
              expected: a path such as /api
              description: "Path that the route matches, including all paths below it. Default: /"
            exact:
              type: boolean
              description: Match only the path itself, and no paths below it
            headers:
              type: object
              minProperties: 1
              maxProperties: 8
              propertyNames:
                { title: Header, pattern: "^[A-Za-z][A-Za-z0-9-]{0,62}$", expected: a header's name }
              additionalProperties:
                type: string
                pattern: "^[A-Za-z0-9._~:/=+,;@*-]([A-Za-z0-9 ._~:/=+,;@*-]{0,200}[A-Za-z0-9._~:/=+,;@*-])?$"
                expected: text in quotes, from letters, digits, spaces and ._~:/=+,;@*-
              description: Match only requests that have all of these headers, with exactly these values
            backend: *backend
            split: *split
            splitBy: *splitBy
            rewrite:
              type: string
              pattern: "^(/[A-Za-z0-9._~-]*)+$"
              expected: a path such as /v2 or /
              description: >-
                Path that replaces the matched prefix. With path /api and rewrite /v2, the backend gets /api/users
                as /v2/users
            redirect: *redirect
            redirectStatus: *redirectStatus
            keepPath: *keepPath
            public:
              type: boolean
              group: rule
              description: Exempt this route from its virtual host's access rules, except deny
            allow: *allow
            deny: *deny
            passwords: *passwords
            clientCertificates: *clientCertificates
            login: *login
            forwardAuth: *forwardAuth
            consumers: *consumers
            rateLimit: *rateLimit
            requestHeaders: *requestHeaders
            responseHeaders: *responseHeaders
            hsts: *hsts
            cors: *cors
            compress: *compress
            maxBodySize: *maxBodySize
            readTimeout: *readTimeout
            stream: *stream
            maintenance: *maintenance
          additionalProperties: false
        description: >-
          Routes by path or header. The first one that matches is used. Other requests go to the virtual host's own
          backend, split or redirect
    required: [hosts]
    additionalProperties: false
  default: []
  description: Virtual hosts, which decide by host name what happens to HTTP and HTTPS requests
clientCa:
  type: string
  pattern: "^(|/[A-Za-z0-9/._@+-]+|[\\s\\S]*-----BEGIN CERTIFICATE[\\s\\S]+)$"
  expected: certificates in PEM, or the path of a PEM file
  default: ""
  description: >-
    CAs that issue client certificates, as PEM text or the path of a PEM file. The access rule clientCertificates
    needs them
tcp:
  type: array
  maxItems: 100
  items:
    type: object
    properties:
      listenPort:
        type: integer
        minimum: 1
        maximum: 65535
        description: TCP port that the load balancer listens on
      backend: *backend
      tls:
        type: string
        pattern: *pem
        expected: *certificate
        basic: true
        description: >-
          Certificate with which the load balancer terminates TLS on this port. Without it, all bytes pass through
          unchanged
      routes:
        type: array
        minItems: 1
        maxItems: 100
        items:
          type: object
          properties: { hosts: *hosts, backend: *backend }
          required: [hosts, backend]
          additionalProperties: false
        description: >-
          Choose the backend by the server name in the TLS handshake (SNI). Other names go to this port's backend
      proxyProtocol:
        type: boolean
        description: Expect a PROXY protocol header on connections from trustedProxies to this port
      sendProxyProtocol:
        type: boolean
        description: Send the client's address to the backend by PROXY protocol version 1
      idleTimeout:
        type: string
        pattern: "^[1-9][0-9]{0,4}(s|m|h)$"
        expected: a time such as 1h
        description: "How long a connection may be idle before it is closed. Default: 1h"
    required: [listenPort]
    additionalProperties: false
  default: []
  description: TCP ports to forward to backends, for protocols other than HTTP
proxyProtocol:
  type: boolean
  default: false
  description: >-
    Expect a PROXY protocol header (version 1 or 2) on connections from trustedProxies to listenPort and tlsPort
splitCookie:
  type: string
  pattern: "^[A-Za-z][A-Za-z0-9_]{0,62}$"
  expected: letters, digits and '_', beginning with a letter
  default: shoal_split
  description: Name of the cookie that keeps a visitor on one backend of a split
readyPath:
  type: string
  pattern: "^(|(/[A-Za-z0-9._~-]+)+)$"
  expected: a path such as /readyz
  default: ""
  description: >-
    Path for the health checks of an outer load balancer. It answers 503 while this load balancer is drained, and
    200 otherwise. Empty turns it off
healthPort:
  type: integer
  minimum: 0
  maximum: 65535
  default: 0
  description: >-
    Additional TCP port that serves only healthPath, readyPath and /healthz, without TLS or PROXY protocol. 0 turns
    it off
