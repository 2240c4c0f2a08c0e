name: nginx-lb
version: 1.5.0
description: nginx as load balancer for virtual hosts and TCP services

parameters:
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
  listenOn:
    type: string
    basic: true
    enum: [all, node]
    default: all
    description: Listen on all addresses of the host, or only on the node's own (its gossip address)
  ipv6:
    type: boolean
    default: false
    description: With listenOn all, listen on all IPv6 addresses as well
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
  serverName:
    type: string
    pattern: "^[^;{}]+$"
    default: _
    description: Host names that are served, as in nginx's server_name
  sticky:
    type: string
    enum: [none, ip, cookie]
    default: none
    description: >-
      Whether a client stays on one node: no, by its address, or by a cookie that it is given. Both are consistent hashes, so a
      node that leaves or comes back moves few clients; those of a node that is out go to others
  stickyCookie:
    type: string
    pattern: "^[A-Za-z][A-Za-z0-9_]{0,62}$"
    expected: letters, digits and '_', beginning with a letter
    default: shoal_client
    description: Name of the cookie
  retryOn:
    type: array
    items: { type: integer, enum: [403, 404, 429, 500, 502, 503, 504] }
    uniqueItems: true
    default: [502, 503, 504]
    description: >-
      Statuses for which an idempotent request is tried on another node, besides refused, broken and silent connections. Requests such as POST are
      tried again only when they never reached the node
  tries:
    type: integer
    minimum: 1
    maximum: 100
    default: 3
    description: Nodes that one request is tried on, at most
  triesTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 10s
    default: 10s
    description: After that long a request isn't tried on another node
  maxFails:
    type: integer
    minimum: 0
    maximum: 1000
    default: 2
    description: So many failures within failTimeout take a node out for failTimeout; 0 never does. While all are out, all are used (but with sticky)
  failTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 5s
    default: 5s
    description: See maxFails
  connectTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 1s
    default: 1s
    description: How long a connection to a node may take
  readTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 30s
    default: 30s
    description: >-
      How long a node may be silent while it answers. A node that loses its power with a request under way keeps that request waiting for so long
  sendTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 30s
    default: 30s
    description: How long a node may take nothing of a request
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
  shutdownTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m|h)$"
    expected: a time such as 5m
    default: 5m
    description: After each change the former worker processes finish their requests, for so long
  keepalive:
    type: integer
    minimum: 1
    maximum: 10000
    default: 32
    description: Idle connections to the nodes that each worker process keeps
  maxBodySize:
    type: string
    pattern: "^[0-9]+[kKmMgG]?$"
    expected: a size such as 512k or 10m
    default: 1m
    description: Largest request body; 0 for any
  tlsCertificate:
    type: string
    basic: true
    pattern: "^(|/[^;{}'\"]+|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a path, or a certificate in PEM
    refersTo: certificate
    default: ""
    description: Certificate with its chain for HTTPS, its path on the host or its text; without it there is no HTTPS
  tlsKey:
    type: string
    secret: true
    pattern: "^(|/[^;{}'\"]+|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a path, or a private key in PEM (a secret)
    default: ""
    description: The certificate's private key, its path on the host or its text (a secret); empty if tlsCertificate includes it
  tlsCertificates:
    type: array
    items:
      type: object
      properties:
        serverName:
          {
            type: string,
            pattern: '^[^;{}''"]+$',
            expected: "host names, such as shop.example *.shop.example",
          }
        certificate: { type: string, pattern: '^/[^;{}''"]+$', expected: a path }
        key: { type: string, pattern: '^/[^;{}''"]+$', expected: a path }
      required: [serverName, certificate, key]
      additionalProperties: false
    default: []
    description: >-
      Further certificates, as paths on the host. A client that asks for one of the names in serverName gets that certificate, any other gets tlsCertificate or,
      without it, the first of these
  tlsPort:
    type: integer
    basic: true
    minimum: 1
    maximum: 65535
    default: 443
    description: TCP port for HTTPS
  tlsProtocols:
    type: array
    items: { type: string, enum: [TLSv1.2, TLSv1.3] }
    minItems: 1
    uniqueItems: true
    default: [TLSv1.2, TLSv1.3]
    description: Versions of TLS
  tlsRedirect:
    type: boolean
    default: true
    description: With HTTPS, HTTP only leads there
  healthPath:
    type: string
    pattern: "^(|(/[A-Za-z0-9._~-]+)+)$"
    expected: a path such as /healthz
    default: /healthz
    description: Path that this load balancer always answers with 200; empty for none
  adminPort:
    type: integer
    minimum: 1
    maximum: 65535
    default: 9180
    description: TCP port for the agent on this host, which asks there for health and figures
  workerProcesses:
    type: string
    pattern: "^(auto|[1-9][0-9]{0,2})$"
    expected: auto, or a number in quotes
    default: auto
    description: Number of worker processes
  workerConnections:
    type: integer
    minimum: 16
    maximum: 1000000
    default: 4096
    description: Connections that each worker may hold, those to nodes included
  user:
    type: string
    pattern: "^[a-z_][a-z0-9_-]*$"
    default: www-data
    description: User of the worker processes (under systemd; a child process of the agent stays the agent's user). On Red Hat's family, www-data means nginx
  extraConfig:
    type: string
    default: ""
    description: Directives for the server block, passed on as they are; nginx itself judges them before anything is touched
  backends:
    type: object
    basic: true
    maxProperties: 200
    propertyNames:
      pattern: "^[a-z][a-z0-9-]{0,40}$"
      expected: a name of up to 41 characters from a-z, 0-9 and '-', starting with a letter
    additionalProperties:
      type: object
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
          additionalProperties: { type: integer, minimum: 1, maximum: 100 }
          description: Weights by node name. Other nodes have weight 1
        servers:
          type: array
          minItems: 1
          maxItems: 100
          items:
            type: object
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
      properties:
        hosts: &hosts
          type: array
          minItems: 1
          maxItems: 100
          items:
            type: string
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
          additionalProperties: { type: integer, minimum: 0, maximum: 100 }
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
        allow: &allow
          type: array
          group: rule
          minItems: 1
          maxItems: 1000
          uniqueItems: true
          items: &network
            type: string
            pattern: "^(?:(?:(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(?:\\.(?=[0-9])|(?![0-9.]))){4}(?:/(?:3[0-2]|[12]?[0-9]))?|(?=[0-9A-Fa-f:]*::|(?:[0-9A-Fa-f]+:){7}[0-9A-Fa-f])(?!.*::.*::|.*:::)(?:[0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f]{0,4}(?:/(?:12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$"
            expected: an address or a network such as 10.0.0.0/8
          description: Only clients from these addresses and networks get in
        deny: &deny
          type: array
          group: rule
          minItems: 1
          maxItems: 1000
          uniqueItems: true
          items: *network
          description: Clients from these addresses and networks get a 403
        passwords: &passwords
          type: object
          group: rule
          minProperties: 1
          maxProperties: 100
          propertyNames:
            pattern: "^[A-Za-z0-9][A-Za-z0-9._@-]{0,62}$"
            expected: a user name from letters, digits and ._@-
          additionalProperties: { type: string, minLength: 1, maxLength: 200, secret: true }
          description: Ask for one of these user names and its password
        clientCertificates: &clientCertificates
          type: array
          group: rule
          minItems: 1
          maxItems: 100
          uniqueItems: true
          items:
            type: string
            pattern: "^(\\*|[A-Za-z0-9]([A-Za-z0-9 ._@-]{0,62}[A-Za-z0-9._@-])?)$"
            expected: a common name from letters, digits, spaces and ._@-, or "*"
          description: Require a certificate from clientCa with one of these common names; "*" for any
        login: &login
          type: object
          group: rule
          properties:
            backend: { type: string, keyOf: backends, description: A backend that runs oauth2-proxy }
            groups:
              type: array
              minItems: 1
              maxItems: 20
              uniqueItems: true
              items:
                type: string
                pattern: "^[^,\\u0000-\\u001f]{1,100}$"
                expected: a group's name without a comma
              description: "Users must be in one of these groups. Default: any user"
          required: [backend]
          additionalProperties: false
          description: Require a login by OpenID Connect
        forwardAuth: &forwardAuth
          type: object
          group: rule
          properties:
            backend: { type: string, keyOf: backends, description: The backend that decides }
            path:
              type: string
              pattern: "^/[A-Za-z0-9/._~?&=%:,-]{0,500}$"
              expected: a path such as /verify
              description: "What it is asked for. Default: /"
            copyHeaders:
              type: array
              minItems: 1
              maxItems: 16
              uniqueItems: true
              items: &header { type: string, pattern: "^[A-Za-z][A-Za-z0-9-]{0,62}$", expected: a header's name }
              description: Headers of its answer that the application gets
          required: [backend]
          additionalProperties: false
          description: Ask another server whether each request may pass
        requestHeaders: &requestHeaders
          type: object
          group: rule
          minProperties: 1
          maxProperties: 32
          propertyNames: &headerName { pattern: "^[A-Za-z][A-Za-z0-9-]{0,62}$", expected: a header's name }
          additionalProperties: &headerValue
            type: string
            maxLength: 2000
            pattern: "^[ -~]*$"
            expected: one line of ASCII text, without a line break
          description: Headers to set in requests to the backend. An empty value removes one
        responseHeaders: &responseHeaders
          type: object
          group: rule
          minProperties: 1
          maxProperties: 32
          propertyNames: *headerName
          additionalProperties: *headerValue
          description: Headers to set in answers. An empty value removes one
        hsts: &hsts
          type: object
          group: rule
          properties:
            days:
              {
                type: integer,
                minimum: 0,
                maximum: 3650,
                description: How long browsers remember it; 0 makes them forget,
              }
            subdomains: { type: boolean, description: Also for all names below this one }
            preload: { type: boolean, description: Agree to be on browsers' preload list }
          required: [days]
          additionalProperties: false
          description: Make browsers use only HTTPS for this host name
        cors: &cors
          type: object
          group: rule
          properties:
            origins:
              type: array
              minItems: 1
              maxItems: 50
              uniqueItems: true
              items:
                type: string
                pattern: "^(\\*|https?://[a-z0-9][a-z0-9.-]{0,252}(:[0-9]{1,5})?)$"
                expected: an origin such as https://shop.example, in lower case and without a path, or "*"
              description: The sites whose scripts can read the answers
            methods:
              type: array
              minItems: 1
              uniqueItems: true
              items: { type: string, enum: [GET, HEAD, POST, PUT, PATCH, DELETE] }
              description: "Default: all of these"
            headers:
              type: array
              minItems: 1
              maxItems: 32
              items: *header
              description: "Headers that scripts can send. Default: any"
            exposeHeaders:
              type: array
              minItems: 1
              maxItems: 32
              items: *header
              description: Headers that scripts can read
            credentials: { type: boolean, description: Allow requests with cookies }
          required: [origins]
          additionalProperties: false
          description: Allow requests from the scripts of other sites
        compress: &compress { type: boolean, group: rule, description: Compress text answers with gzip }
        maxBodySize: &maxBodySize
          type: string
          group: rule
          pattern: "^[0-9]{1,9}[kKmMgG]?$"
          expected: a size such as 512k or 10m
          description: Largest request body; "0" for any
        readTimeout: &readTimeout
          type: string
          group: rule
          pattern: "^[1-9][0-9]{0,3}(ms|s|m)$"
          expected: a time such as 30s
          description: How long the backend can be silent
        stream: &stream
          type: boolean
          group: rule
          description: Pass answers on without buffering, and let them be silent for an hour
        maintenance: &maintenance
          type: object
          group: rule
          properties:
            enabled: { type: boolean, description: Show the page }
            message:
              type: string
              minLength: 1
              maxLength: 500
              description: The page's text
            except:
              type: array
              minItems: 1
              maxItems: 100
              uniqueItems: true
              items: *network
              description: Clients from these addresses and networks still reach the backend
          required: [enabled]
          additionalProperties: false
          description: Answer with a maintenance page and 503
        routes:
          type: array
          basic: true
          maxItems: 100
          items:
            type: object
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
                propertyNames: { pattern: "^[A-Za-z][A-Za-z0-9-]{0,62}$", expected: a header's name }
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
        description: "How long a client may be silent while it sends a body. Default: 30s"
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

checks: checks.liquid

variables:
  # Proxies whose word about the client counts.
  trusted: "{{ params.trustedProxies | concat: proxies | uniq | join: ' ' }}"
  address: "{% if node.address contains ':' %}[{{ node.address }}]{% else %}{{ node.address }}{% endif %}"
  host: "{% if params.listenOn == 'node' %}{{ address }}{% else %}127.0.0.1{% endif %}"
  config: "{% if supervisor == 'systemd' %}/etc/nginx/nginx.conf{% else %}{{ service.directory }}/nginx.conf{% endif %}"
  pidFile: "{% if supervisor == 'systemd' %}/run/nginx.pid{% else %}{{ service.directory }}/nginx.pid{% endif %}"
  # What relative names in the configuration are relative to: Debian's own under systemd.
  prefix: "{% if supervisor == 'systemd' %}/usr/share/nginx/{% else %}{{ service.directory }}/{% endif %}"
  logDirectory: "{% if supervisor == 'systemd' %}/var/log/nginx{% else %}{{ service.directory }}{% endif %}"
  certificatePath: "{% if params.tlsCertificate contains '-----BEGIN' %}{{ service.directory }}/tls.crt{% else %}{{ params.tlsCertificate }}{% endif %}"
  tls: "{% assign own = params.sites | map: 'tls' | compact %}{% if params.tlsCertificate != '' or params.tlsCertificates.size > 0 or own.size > 0 %}yes{% endif %}"
  keyPath: "{% if params.tlsKey contains '-----BEGIN' %}{{ service.directory }}/tls.key{% else %}{{ params.tlsKey | default: certificatePath }}{% endif %}"
  streamModule: "/usr/lib{% if facts.osFamily == 'redhat' %}64{% endif %}/nginx/modules/ngx_stream_module.so"
  tcpPorts: |-
    {% for entry in params.tcp %}{{ entry.listenPort }}
    {% endfor %}
  # The certificates of sites and TCP services, a path on each line.
  certificateFiles: |-
    {% assign all = params.sites | concat: params.tcp | map: "tls" | compact | uniq -%}
    {% for path in all %}{{ path }}
    {% endfor %}
  ownClientCa: "{{ service.directory }}/client-ca.pem"
  privateMap: "{{ service.directory }}/private.conf"
  # The files and host names that backends use, one on each line.
  backendFiles: |-
    {% for pair in params.backends %}{% if pair[1].tls.clientCertificate %}{{ pair[1].tls.clientCertificate }}
    {% endif %}{% if pair[1].tls.ca contains "/" %}{{ pair[1].tls.ca }}
    {% endif %}{% endfor %}
  backendHosts: |-
    {% for pair in params.backends %}{% if pair[1].servers %}{% for server in pair[1].servers %}{{ server.address | split: ":" | first }}
    {% endfor %}{% endif %}{% endfor %}
  ruleKinds: |-
    {%- liquid
      assign written = params.sites | json
      assign kinds = ""
      assign marks = 'allow":[ deny":[ passwords":{ clientCertificates":[ login":{ forwardAuth":{ public":true requestHeaders":{ responseHeaders":{ hsts":{ cors":{ compress":true compress":false maxBodySize":" readTimeout":" stream":true stream":false maintenance":{' | split: " "
      for mark in marks
        assign quoted = mark | prepend: '"'
        if written contains quoted
          assign kind = mark | split: '"' | first
          assign kinds = kinds | append: " " | append: kind
          if forloop.index <= 6
            assign kinds = kinds | append: " access"
          endif
        endif
      endfor
    %}
    {{- kinds }}
  clientCaPath: "{% if params.clientCa contains '-----BEGIN' %}{{ ownClientCa }}{% else %}{{ params.clientCa }}{% endif %}"
  clientCaFiles: |-
    {{ params.sites | map: "clientCa" | compact | push: clientCaPath | uniq | join: "\n" | strip }}
  systemCa: "{% if facts.osFamily == 'redhat' %}/etc/pki/tls/certs/ca-bundle.crt{% else %}/etc/ssl/certs/ca-certificates.crt{% endif %}"
  # Limits in extraConfig can't work together with these. Even a dry run overwrites the numbered captures of serverName.
  protectionMode: >-
    {%- if params.extraConfig contains 'limit_req' or params.extraConfig contains 'limit_conn' %}off
    {%- elsif params.protection.mode %}{{ params.protection.mode }}
    {%- elsif params.serverName contains '(' and params.extraConfig contains '$1' %}off
    {%- else %}dry-run{% endif %}
  unlimited: "{{ params.protection.allow | default: nil | concat: params.trustedProxies | concat: proxies | uniq | join: ' ' }}"
  clientRate: "{{ params.protection.client.requestsPerSecond | default: 50 }}"
  clientBurst: "{% assign usual = clientRate | times: 4 %}{{ params.protection.client.burst | default: usual }}"
  clientConnections: "{{ params.protection.client.connections | default: 200 }}"
  networkRate: "{{ params.protection.network.requestsPerSecond | default: 250 }}"
  networkBurst: "{% assign usual = networkRate | times: 4 %}{{ params.protection.network.burst | default: usual }}"
  networkConnections: "{{ params.protection.network.connections | default: 1000 }}"
  headerTimeout: "{{ params.protection.headerTimeout | default: '10s' }}"
  bodyTimeout: "{{ params.protection.bodyTimeout | default: '30s' }}"
  maxHeaderSize: "{{ params.protection.maxHeaderSize | default: '24k' }}"
  # nginx has one switch for the dry run of all its rate limits, and the license's limit must stay in force.
  countsRates: >-
    {%- if protectionMode == "enforce" %}yes
    {%- elsif protectionMode == "dry-run" %}{% unless lease.limits.requestsPerSecond %}yes{% endunless %}{% endif %}

steps:
  # Debian's unit leaves nginx stopped after a crash, and after a boot at which a name couldn't be resolved.
  - id: restart
    type: dropin
    unit: nginx.service
    name: shoal
    content: |
      [Unit]
      StartLimitIntervalSec=0
      [Service]
      Restart=on-failure
      RestartSec=2s
      # The master process replaces a worker that ran out of memory.
      OOMPolicy=continue
    notify: nothing
    when: supervisor == 'systemd'
  - id: package
    type: package
    name: nginx
    when: supervisor == 'systemd'
  - id: stream-module
    type: package
    name: libnginx-mod-stream
    when: supervisor == 'systemd' and params.tcp.size > 0 and facts.osFamily != 'redhat'
  - id: stream-module-rpm
    type: package
    name: nginx-mod-stream
    manager: dnf
    when: supervisor == 'systemd' and params.tcp.size > 0 and facts.osFamily == 'redhat'
  - id: selinux-tools
    type: package
    name: policycoreutils-python-utils
    manager: dnf
    when: &confined supervisor == 'systemd' and facts.osFamily == 'redhat' and facts.selinux == 'enabled'
  - id: selinux
    type: selinux
    booleans: [httpd_setrlimit, httpd_can_network_connect]
    ports:
      - "{{ params.listenPort }}"
      - "{{ params.adminPort }}"
      - "{% if tls != '' %}{{ params.tlsPort }}{% endif %}"
      - "{% if params.healthPort > 0 %}{{ params.healthPort }}{% endif %}"
      - "{{ tcpPorts }}"
    when: *confined
  - id: certificate
    type: file
    path: "{{ service.directory }}/tls.crt"
    mode: "0600"
    content: "{{ params.tlsCertificate }}\n"
    notify: reload
    when: params.tlsCertificate contains '-----BEGIN'
  - id: key
    type: file
    path: "{{ service.directory }}/tls.key"
    mode: "0600"
    content: "{{ params.tlsKey }}\n"
    notify: reload
    when: params.tlsKey contains '-----BEGIN'
  - id: authority
    type: file
    path: "{{ ownClientCa }}"
    content: "{{ params.clientCa }}\n"
    notify: reload
    when: params.clientCa contains '-----BEGIN'
  - id: private
    type: file
    path: "{{ privateMap }}"
    mode: "0600"
    template: private.conf.liquid
    notify: reload
    when: ruleKinds contains 'passwords' or ruleKinds contains 'requestHeaders'
  # nginx can't bind to all addresses of a port while it listens on one of them, or the other way round. So before listenOn changes, it reloads its present
  # configuration with both, as sockets that may share the port; the new configuration then keeps the one that it wants.
  - id: listener
    type: exec
    check:
      - sh
      - -c
      - &listener |
        action=$1 config=$2 wanted=$4 own=$5 agent=$6 ports=$7
        { read -r pid < "$3" && read -r name < "/proc/$pid/comm"; } 2> /dev/null && [ "$name" = nginx ] || exit 0
        # Whether the sockets at a port are for "all" addresses or those of the "node". The kernel lists listeners first.
        held() {
          ls -l "/proc/$pid/fd" | awk -v port="$(printf %04X "$1")" '
            function look(table) {
              getline < table
              while ((getline < table) > 0 && $4 == "0A") {
                split($2, at, ":")
                if (($10 in ours) && at[2] "" == port "") printf "%s ", (at[1] ~ /^0+$/ ? "all" : "node")
              }
            }
            sub(/.*socket:./, "") { sub(/.$/, ""); ours[$0] = 1 }
            END { look("/proc/net/tcp"); look("/proc/net/tcp6") }
          '
        }
        # Whether each port that is in use has a socket of that kind.
        has() {
          for port in $ports; do
            case " $(held "$port")" in " " | *" $1 "*) ;; *) return 1 ;; esac
          done
        }
        [ "$action" = check ] && { has "$wanted"; exit; }
        cp -p "$config" "$config.shoal-before" && cp -p "$config" "$config.shoal-both" || exit 1
        awk -v own="$own" -v agent="$agent" -v ports="$ports" '
          function both(address) { if (!(address in seen)) { seen[address] = 1; printf "listen %s%s reuseport; ", address, flags } else printf "listen %s%s; ", address, flags }
          BEGIN { count = split(ports, list, " "); for (i = 1; i <= count; i++) used[list[i]] = 1 }
          FNR == NR { if ($1 == "listen") present[$2] = 1; next }
          $1 == "worker_processes" { print "worker_processes 1;"; next }
          $1 != "listen" { print; next }
          {
            line = $0; sub(/; *$/, "", line); sub(/^ *listen +/, "", line)
            address = line; sub(/ .*/, "", address); flags = substr(line, length(address) + 1)
            port = address; sub(/.*:/, "", port)
            if (!(port in used)) { print; next }
            if (address == agent ":" port) both(address)
            else if (address == "[::]:" port) { if (own !~ /^\[/) print }
            else {
              both(own ":" port); both(port)
              if (own ~ /^\[/) both("[::]:" port)
              if (agent != "" && !((agent ":" port ";") in present)) both(agent ":" port)
            }
            print ""
          }
        ' "$config.shoal-before" "$config.shoal-before" > "$config.shoal-both"
        mv "$config.shoal-both" "$config"
        kill -HUP "$pid"
        for try in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20; do
          has all && has node && break
          sleep 0.2
        done
        mv "$config.shoal-before" "$config"
        [ "$action" = undo ] && { kill -HUP "$pid"; exit; }
        has "$wanted" || { echo "nginx can't listen on port $ports of other addresses than before: see its error log"; exit 1; }
      - listener
      - check
      - &config "{{ config }}"
      - &pid "{{ pidFile }}"
      - &wanted "{{ params.listenOn }}"
      - &address "{{ address }}"
      - &agent ""
      - &ports "{{ params.listenPort }} {{ params.tlsPort }} {{ params.healthPort }} {{ params.tcp | map: 'listenPort' | join: ' ' }}"
    command: [sh, -c, *listener, listener, move, *config, *pid, *wanted, *address, *agent, *ports]
    undo: [sh, -c, *listener, listener, undo, *config, *pid, *wanted, *address, *agent, *ports]
  - id: config
    type: file
    path: "{{ config }}"
    template: nginx.conf.liquid
    validate:
      # Files that come with this change aren't in their places yet: a copy of the configuration names the staged ones.
      - sh
      - -c
      - |
        command -v nginx > /dev/null || exit 0
        # The module is yet to be installed: the last step validates the file.
        [ -z "$3" ] || [ -f "$3" ] || exit 0
        staged=$1 config=$1 prefix=$2 script=
        shift 3
        while [ $# -gt 0 ]; do [ -z "$2" ] || [ "$1" = "$2" ] || script="${script}s|\"$1\";|\"$2\";|;"; shift 2; done
        if [ -n "$script" ]; then
          config=$staged.judged
          trap 'rm -f "$config"' EXIT
          sed -e "$script" "$staged" > "$config"
        fi
        nginx -t -q -p "$prefix" -c "$config"
      - nginx
      - "{{ staged }}"
      - "{{ prefix }}"
      - "{% if supervisor == 'systemd' and params.tcp.size > 0 %}{{ streamModule }}{% endif %}"
      - "{{ certificatePath }}"
      - "{{ files.certificate.staged | default: '' }}"
      - "{{ keyPath }}"
      - "{{ files.key.staged | default: '' }}"
      - "{{ ownClientCa }}"
      - "{{ files.authority.staged | default: '' }}"
      - "{{ privateMap }}"
      - "{{ files.private.staged | default: '' }}"
    notify: reload
  - id: report-script
    type: file
    path: "{{ service.directory }}/exceeded-limits.mjs"
    template: exceeded-limits.mjs
  - id: unit
    type: unit
    unit: nginx.service
    enabled: true
    state: started
    when: supervisor == 'systemd'
  - id: run
    type: service
    validate: [nginx, -t, -q, -p, "{{ prefix }}", -c, "{{ config }}"]

process:
  unit: nginx.service
  command: [nginx, -p, "{{ prefix }}", -c, "{{ config }}"]
  reloadSignal: SIGHUP
  stopSignal: SIGQUIT
  stopTimeout: 15s

ports:
  - name: http
    port: "{{ params.listenPort }}"
    address: &listen "{% if params.listenOn == 'node' %}{{ node.address }}{% endif %}"
  - name: https
    port: "{{ params.tlsPort }}"
    address: *listen
    when: tls != ''
  - name: health
    port: "{{ params.healthPort }}"
    address: *listen
    when: params.healthPort > 0
  - name: tcp
    port: "{{ tcpPorts }}"
    address: *listen
    when: params.tcp.size > 0
  - name: admin
    port: "{{ params.adminPort }}"
    address: "{{ host }}"

replaces:
  - { path: /etc/nginx/nginx.conf, when: supervisor == 'systemd' }
  - path: /etc/nginx/conf.d/*.conf
    keep: &sites To keep these virtual hosts, use the blueprint haproxy, or another host.
    when: supervisor == 'systemd'
  - { path: /etc/nginx/sites-enabled/*, keep: *sites, when: supervisor == 'systemd' }

follows:
  files: |
    {{ certificatePath }}
    {{ keyPath }}
    {% for other in params.tlsCertificates %}{{ other.certificate }}
    {{ other.key }}
    {% endfor %}{{ certificateFiles }}
    {{ backendFiles }}
    {{ clientCaFiles }}
  hosts: "{{ backendHosts }}"

health:
  # The digest proves that the workers run with this very configuration: those of another one answer 404.
  url: "http://{{ host }}:{{ params.adminPort }}/healthz/{{ files.config.digest }}"
  interval: 2s
  healthyFor: 2s
  provedByTraffic: true
  deadline: 30s

addresses: |
  {% assign own = params.sites | map: "tls" | compact %}
  {% if params.tlsCertificate != '' or params.tlsCertificates.size > 0 %}{% assign shared = true %}{% endif %}
  {% for site in params.sites %}{% for name in site.hosts %}{% unless name contains "*" %}
  {% if site.tls or shared %}https://{{ name }}:{{ params.tlsPort }}{% else %}http://{{ name }}:{{ params.listenPort }}{% endif %}
  {% endunless %}{% endfor %}{% endfor %}
  {% if shared or own.size > 0 %}https://{{ host }}:{{ params.tlsPort }}{% endif %}
  {% if params.listenPort > 0 %}http://{{ host }}:{{ params.listenPort }}{% endif %}
  {% for entry in params.tcp %}{{ host }}:{{ entry.listenPort }}
  {% endfor %}

charts:
  - { title: Open connections, metric: connections, unit: connections }
  - { title: New connections, metric: accepted_total, unit: connections }
  - { title: Requests in progress, metric: writing, unit: requests }
  - { title: Idle connections, metric: waiting, unit: connections }

metrics:
  - type: nginx-stub-status
    url: "http://{{ host }}:{{ params.adminPort }}/status"

logs:
  - source: access
    file: "{{ logDirectory }}/access.log"
    parser: json
    traffic: { status: status, seconds: duration, refused: refused }
  - source: error
    file: "{{ logDirectory }}/error.log"
    parser: nginx-error

reports:
  - name: limits
    description: Clients that recently exceeded a limit of the parameter protection
    command:
      - "{{ nodeBinary }}"
      - "{{ service.directory }}/exceeded-limits.mjs"
      - "{{ logDirectory }}/access.log"
      - "{% if protectionMode == 'dry-run' and countsRates == '' %}no-rates{% else %}{{ protectionMode }}{% endif %}"
