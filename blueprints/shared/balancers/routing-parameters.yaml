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
        description: Service of the spec whose nodes get the requests
      port: { type: integer, minimum: 1, maximum: 65535, description: TCP port of the service on its nodes }
      weights:
        type: object
        propertyNames: { title: Node }
        additionalProperties: { type: integer, title: Weight, minimum: 1, maximum: 100 }
        description: Weights by node name. Other nodes have weight 1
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
              description: Host name or IP address, and port
            weight: { type: integer, minimum: 1, maximum: 100, description: "Default: 1" }
          required: [address]
          additionalProperties: false
        description: Servers outside the cluster, instead of a service
      sticky:
        type: string
        enum: [none, ip, cookie]
        description: "Keep each client on one server, by its address or by a cookie. Default: none"
      stickyCookie:
        type: string
        pattern: "^[A-Za-z][A-Za-z0-9_]{0,62}$"
        expected: letters, digits and '_', beginning with a letter
        description: "Name of the cookie. Default: shoal_ and the backend's name"
      readTimeout:
        type: string
        pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
        expected: a time such as 30s
        description: Replaces the parameter readTimeout for this backend
      hostHeader:
        type: string
        pattern: "^[A-Za-z0-9][A-Za-z0-9.-]{0,252}(:[0-9]{1,5})?$"
        expected: a host name, with or without a port
        description: "The Host header that the servers get. Default: the client's"
      tls:
        type: object
        properties:
          serverName:
            type: string
            pattern: "^[A-Za-z0-9][A-Za-z0-9.-]{0,252}$"
            expected: a host name
            description: The name that the servers' certificates must have
          ca:
            type: string
            pattern: "^(system|cluster|/[A-Za-z0-9/._@+-]+)$"
            expected: system, cluster, or the path of a PEM file
            description: "Who signed them: system (default), cluster (needs clientCertificate), or the path of a PEM file"
          clientCertificate:
            type: string
            pattern: &pem "^/[A-Za-z0-9/._@+-]+$"
            expected: &certificate "{ certificate: NAME }, or the path of a PEM file with chain and key"
            description: The certificate that the load balancer presents
        required: [serverName]
        additionalProperties: false
        description: Connect to the servers with TLS, and verify their certificates
      checkPath:
        type: string
        pattern: "^/[A-Za-z0-9/._~?&=%-]*$"
        expected: a path such as /healthz
        description: Only haproxy. Each server must answer this path with 2xx or 3xx
      checkHost:
        type: string
        pattern: "^[A-Za-z0-9][A-Za-z0-9.-]{0,252}(:[0-9]{1,5})?$"
        expected: a host name, with or without a port
        description: "The Host header for checkPath. Default: hostHeader, tls.serverName, or the name of the backend's first virtual host"
      primaryOnly:
        type: boolean
        description: Only haproxy, for tcp. Servers that fail checkPath are standbys, and never get connections
      checkPort:
        type: integer
        minimum: 1
        maximum: 65535
        description: Only haproxy. The port for checks, if it isn't the one for requests
      mirror:
        type: object
        properties:
          backend: { type: string, keyOf: backends, description: The backend that gets the copies }
          percent: { type: integer, minimum: 1, maximum: 100, description: "Default: 100" }
          methods:
            type: array
            minItems: 1
            uniqueItems: true
            items: { type: string, enum: [GET, HEAD, OPTIONS, POST, PUT, PATCH, DELETE] }
            description: "Default: GET and HEAD"
        required: [backend]
        additionalProperties: false
        description: Only nginx-lb. Send copies of requests to another backend, and discard its answers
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
        description: "The certificate for these names. Default: tlsCertificate"
      tlsRedirect: { type: boolean, description: Replaces the parameter tlsRedirect for this virtual host }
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
        description: Divide the requests between backends, in percent
      splitBy: &splitBy
        type: string
        enum: [request, ip]
        description: "ip keeps each client address on one side of a split. Default: request"
      redirect: &redirect
        type: string
        pattern: "^(https?://[A-Za-z0-9]|/)[A-Za-z0-9/._~:?#@!&()*+,;=%-]*$"
        expected: a path or URL, such as /identity or https://shop.example
        description: Redirect to this path or URL
      redirectStatus: &redirectStatus
        type: integer
        enum: [301, 302, 303, 307, 308]
        description: "Default: 302"
      keepPath: &keepPath
        type: boolean
        description: Append the request's path and query to the redirect
      clientCa:
        type: string
        pattern: *pem
        expected: the path of a PEM file
        description: Replaces the parameter clientCa for this virtual host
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
              description: "Matches this path and all below it. Default: /"
            exact: { type: boolean, description: Match only the path itself }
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
              description: Headers that the request must have, with exactly these values
            backend: *backend
            split: *split
            splitBy: *splitBy
            rewrite:
              type: string
              pattern: "^(/[A-Za-z0-9._~-]*)+$"
              expected: a path such as /v2 or /
              description: Replaces the matched path in the request to the backend
            redirect: *redirect
            redirectStatus: *redirectStatus
            keepPath: *keepPath
            public:
              type: boolean
              group: rule
              description: "Leave out the virtual host's access rules, except deny"
            allow: *allow
            deny: *deny
            passwords: *passwords
            clientCertificates: *clientCertificates
            login: *login
            forwardAuth: *forwardAuth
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
        description: The first route that matches is used. If none does, the virtual host's own backend, split or redirect
    required: [hosts]
    additionalProperties: false
  default: []
  description: Virtual hosts, which decide by host name what happens to HTTP and HTTPS requests
clientCa:
  type: string
  pattern: "^(|/[A-Za-z0-9/._@+-]+|[\\s\\S]*-----BEGIN CERTIFICATE[\\s\\S]+)$"
  expected: certificates in PEM, or the path of a PEM file
  default: ""
  description: The authorities that sign clients' certificates, for the rule clientCertificates
tcp:
  type: array
  maxItems: 100
  items:
    type: object
    properties:
      listenPort: { type: integer, minimum: 1, maximum: 65535, description: TCP port of the load balancer }
      backend: *backend
      tls:
        type: string
        pattern: *pem
        expected: *certificate
        basic: true
        description: End TLS here with this certificate. Without it, all bytes pass through, also TLS
      routes:
        type: array
        minItems: 1
        maxItems: 100
        items:
          type: object
          properties: { hosts: *hosts, backend: *backend }
          required: [hosts, backend]
          additionalProperties: false
        description: Backends by the server name in the TLS handshake (SNI). Other names go to backend
      proxyProtocol: { type: boolean, description: "Like the parameter proxyProtocol, for this port" }
      sendProxyProtocol:
        type: boolean
        description: Send the client's address to the backend by PROXY protocol version 1
      idleTimeout:
        type: string
        pattern: "^[1-9][0-9]{0,4}(s|m|h)$"
        expected: a time such as 1h
        description: "Close connections that are silent for this long. Default: 1h"
    required: [listenPort]
    additionalProperties: false
  default: []
  description: Other TCP services, one entry for each port
proxyProtocol:
  type: boolean
  default: false
  description: Connections from trustedProxies to listenPort and tlsPort begin with a PROXY protocol header (version 1 or 2)
readyPath:
  type: string
  pattern: "^(|(/[A-Za-z0-9._~-]+)+)$"
  expected: a path such as /readyz
  default: ""
  description: Path that answers 503 while this load balancer is drained, and 200 otherwise; empty for none
healthPort:
  type: integer
  minimum: 0
  maximum: 65535
  default: 0
  description: Another TCP port that serves only healthPath and readyPath, without TLS and PROXY protocol; 0 for none
