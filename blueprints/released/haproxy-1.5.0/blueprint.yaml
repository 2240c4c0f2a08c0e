name: haproxy
version: 1.5.0
description: HAProxy as load balancer for virtual hosts and TCP services; nodes and certificates change without a reload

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
  sticky:
    type: string
    enum: [none, ip, cookie]
    default: none
    description: >-
      Whether a client stays on one node: no, by its address (each load balancer for itself), or by a cookie that it is given, which
      all load balancers of the service understand. Clients of a node that is out go to others
  stickyCookie:
    type: string
    pattern: "^[A-Za-z][A-Za-z0-9_]{0,62}$"
    expected: letters, digits and '_', beginning with a letter
    default: shoal_node
    description: Name of the cookie
  retryOn:
    type: array
    items: { type: integer, enum: [403, 404, 500, 502, 503, 504] }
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
  maxFails:
    type: integer
    minimum: 0
    maximum: 1000
    default: 2
    description: So many failed connections in a row take a node out, until a check succeeds; 0 leaves it to the checks
  checkPath:
    type: string
    pattern: "^(|/[^\\s\"'\\\\]*)$"
    expected: a path such as /healthz
    default: ""
    description: Path that each node is asked for every checkInterval, and has to answer with 2xx or 3xx; empty only connects
  checkInterval:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 1s
    default: 1s
    description: >-
      Three checks that fail take a node out, one that succeeds brings it back; while all have failed, all are used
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
    description: How long a node may be silent while it answers
  lostTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 2s
    default: 2s
    description: >-
      A node whose host acknowledges nothing for so long (TCP_USER_TIMEOUT, with a probe each second) is lost: requests that wait for it are
      tried on another; however slow its answers, a host that is there acknowledges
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
    description: After a reload the former process finishes its requests and waits for its idle clients, for so long
  maxConnections:
    type: integer
    minimum: 16
    maximum: 1000000
    default: 4000
    description: Connections of clients at the same time; more than the host has file descriptors for, twice this, are refused
  maxBodySize:
    type: string
    pattern: "^[0-9]+[kKmMgG]?$"
    expected: a size such as 512k or 10m
    default: 1m
    description: Largest request body, by the length that the request announces; 0 for any
  tlsCertificate:
    type: string
    basic: true
    pattern: "^(|/[^;{}'\"\\s]+|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a path, or a certificate in PEM
    refersTo: certificate
    default: ""
    description: >-
      Certificate with its chain for HTTPS: the path of a file that holds the key as well (or has it beside it as FILE.key), the path of a directory of such
      files, of which each client gets the one for the name it asks for, or a text; without it there is no HTTPS
  tlsKey:
    type: string
    secret: true
    pattern: "^(|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a private key in PEM (a secret)
    default: ""
    description: The text of the private key (a secret), when tlsCertificate is a text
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
  threads:
    type: integer
    minimum: 0
    maximum: 64
    default: 0
    description: Threads; 0 for as many as the host has cores
  extraConfig:
    type: string
    default: ""
    description: Lines for the frontend, passed on as they are; haproxy itself judges them before anything is touched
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
        description: "How long a client may take to send a body, or its first 30 KiB. Default: 30s"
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
  directory: "{% if supervisor == 'systemd' %}/etc/haproxy{% else %}{{ service.directory }}{% endif %}"
  socket: "{% if supervisor == 'systemd' %}/run/haproxy-master.sock{% else %}{{ service.directory }}/master.sock{% endif %}"
  # SELinux doesn't let haproxy read the agent's directory.
  ownCertificate: "{% if facts.osFamily == 'redhat' %}{{ directory }}/shoal-tls.pem{% else %}{{ service.directory }}/tls.pem{% endif %}"
  certificatePath: "{% if params.tlsCertificate contains '-----BEGIN' %}{{ ownCertificate }}{% else %}{{ params.tlsCertificate }}{% endif %}"
  tls: "{% assign own = params.sites | map: 'tls' | compact %}{% if params.tlsCertificate != '' or own.size > 0 %}yes{% endif %}"
  tcpPorts: |-
    {% for entry in params.tcp %}{{ entry.listenPort }}
    {% endfor %}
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
  # haproxy knows each of the cluster's certificates by a link, so that a new version needs no reload. A line each: "shop.pem /path/of/the/version.pem".
  links: "{{ directory }}/shoal-certificates"
  linked: |-
    {% if certificates %}{% for pair in certificates %}{{ pair[1].name }}.pem {{ pair[0] }}
    {% endfor %}{% endif %}
  defaultCertificate: "{% if certificates[certificatePath] %}{{ links }}/{{ certificates[certificatePath].name }}.pem{% else %}{{ certificatePath }}{% endif %}"
  # Its own names would win over those of a virtual host that asks for clients' certificates. The list can't name a directory.
  listsDefault: "{% assign file = defaultCertificate | split: '/' | last %}{% if ruleKinds contains 'clientCertificates' and file contains '.' %}yes{% endif %}"
  ownClientCa: "{{ directory }}/shoal-client-ca.pem"
  routeMap: "{{ directory }}/shoal-routes.map"
  privateMap: "{{ directory }}/shoal-private.map"
  checkScript: "{{ directory }}/shoal-check.lua"
  firstChecksScript: "{{ directory }}/shoal-first-checks.lua"
  # The backends of logins and forward authentication.
  checkers: >-
    {%- capture all %}
    {%- for site in params.sites %}{% assign routes = site.routes | default: nil | push: site %}
    {%- assign logins = routes | map: "login" %} {{ routes | map: "forwardAuth" | concat: logins | compact | map: "backend" | join: " " }}
    {%- endfor %}
    {%- endcapture %}
    {{- all | normalize_whitespace | strip | split: " " | uniq | join: " " }}
  # The key of each site in that map: ":0 :1s". No host name has a colon.
  siteKeys: >-
    {%- for site in params.sites %}{% unless forloop.first %} {% endunless %}:{{ forloop.index0 }}
    {%- assign redirects = site.tlsRedirect | default: params.tlsRedirect, allow_false: true %}
    {%- if site.tls or params.tlsCertificate != "" %}{% if redirects %}s{% endif %}{% endif %}
    {%- endfor %}
  # Each pair of service and port in `service` and `paths` once: "gateway 8080,auth 9000".
  targets: >-
    {%- if params.service != "" %}
    {%- assign all = params.service | append: " " | append: params.backendPort %}
    {%- for rule in params.paths %}{% assign all = all | append: "," | append: rule.service | append: " " | append: rule.port %}{% endfor %}
    {{- all | split: "," | uniq | join: "," }}
    {%- endif %}
  # The pools made of `backends`, as pool/backend/index in `tcp`: "shop_pool/shop db_tcp5432/db/0".
  # The prefix "primary." lets the agent know that servers which fail their check aren't down. With "gzip.", it compresses.
  groups: >-
    {%- capture all %}
    {%- for site in params.sites %}{% assign routes = site.routes | default: nil | push: site %}
    {%- for route in routes %}{% assign kind = "" %}{% if site.compress and route.compress != false %}{% assign kind = "gzip." %}{% elsif route.compress %}{% assign kind = "gzip." %}{% endif %}
    {%- if route.backend %} {{ kind }}{{ route.backend }}_pool/{{ route.backend }}{% endif %}
    {%- if route.split %}{% for share in route.split %} {{ kind }}{{ share[0] }}_pool/{{ share[0] }}{% endfor %}{% endif %}
    {%- endfor %}{% endfor %}
    {%- assign names = checkers | split: " " %}{% for name in names %} {{ name }}_pool/{{ name }}{% endfor %}
    {%- for entry in params.tcp %}{% assign index = forloop.index0 %}{% assign routes = entry.routes | default: nil | push: entry %}
    {%- for route in routes %}{% if route.backend %} {% if params.backends[route.backend].primaryOnly %}primary.{% endif %}{{ route.backend }}_tcp{{ entry.listenPort }}/{{ route.backend }}/{{ index }}{% endif %}{% endfor %}
    {%- endfor %}
    {%- endcapture %}
    {{- all | strip | split: " " | uniq | join: " " }}
  hasStandbys: "{% assign all = groups | prepend: ' ' %}{% if all contains ' primary.' %}yes{% endif %}"
  # The members of all pools, a line each: "POOL SERVER-PREFIX ADDRESS PORT WEIGHT".
  pool: |-
    {% assign all = targets | split: "," -%}
    {% for target in all -%}
    {% assign parts = target | split: " " -%}
    {% assign serving = members | serving: parts[0], parts[1] -%}
    {% for member in serving -%}
    {{ parts[0] }}_{{ parts[1] }} s {{ member.host }} {{ parts[1] }} 1
    {% endfor -%}
    {% endfor -%}
    {% assign all = groups | split: " " -%}
    {% for group in all -%}
    {% assign parts = group | split: "/" -%}
    {% assign backend = params.backends[parts[1]] -%}
    {% unless backend.service %}{% continue %}{% endunless -%}
    {% assign serving = members | serving: backend.service, backend.port -%}
    {% for member in serving -%}
    {{ parts[0] }} {{ backend.service }}_{{ backend.port }}_ {{ member.host }} {{ backend.port }} {{ backend.weights[member.name] | default: 1 }}
    {% endfor -%}
    {% endfor -%}
  # Places for each of `groups`, by the nodes that run its service.
  groupPlaces: >-
    {%- assign all = groups | split: " " %}
    {%- if all.size > 0 %}{% assign running = members | map: "services" %}{% endif %}
    {%- for group in all %}{% assign parts = group | split: "/" %}{% assign backend = params.backends[parts[1]] %}
    {%- if backend.service %}{% assign serving = members | serving: backend.service, backend.port %}
    {{- running | map: backend.service | compact | size | at_least: serving.size | divided_by: 16 | floor | plus: 1 | times: 16 }},
    {%- else %}0,{% endif %}
    {%- endfor %}
  # Places for members in each pool of `targets`. More of them need a reload, so they are counted in steps.
  places: "{{ members.size | divided_by: 16 | floor | plus: 1 | times: 16 }}"
  # Limits in extraConfig can't work together with these.
  protectionMode: >-
    {%- if params.extraConfig contains 'track-sc0' or params.extraConfig contains 'track-sc1' %}off
    {%- else %}{{ params.protection.mode | default: "dry-run" }}{% endif %}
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

steps:
  # Before the package, which starts the service at once: with Debian's own configuration it would fail.
  - id: unit-file
    type: dropin
    unit: haproxy.service
    name: shoal
    template: unit.conf.liquid
    when: supervisor == 'systemd'
  # haproxy clears O_APPEND before it logs, and would then overwrite the file from its start. Writing a line end first
  # moves the position to the end. systemd reads drop-ins in the order of their names.
  - id: log-position
    type: dropin
    unit: haproxy.service
    name: append-log
    template: append-log.conf.liquid
    notify: nothing
    when: supervisor == 'systemd' and facts.osFamily != 'redhat'
  - id: log-position-redhat
    type: dropin
    unit: haproxy.service
    name: whole-log
    template: append-log.conf.liquid
    notify: nothing
    when: supervisor == 'systemd' and facts.osFamily == 'redhat'
  - id: log-directory
    type: directory
    path: /var/log/haproxy
    mode: "0750"
    group: adm
    when: supervisor == 'systemd'
  - id: package
    type: package
    name: haproxy
    when: supervisor == 'systemd'
  - id: socat
    type: package
    name: socat
    when: supervisor == 'systemd'
  # If the old process doesn't hand over its sockets within a second, the new one opens its own. Linux then resets the
  # connections that wait at the old sockets, unless it may move them.
  - id: kernel-file
    type: file
    path: /etc/sysctl.d/50-shoal-haproxy.conf
    content: |
      -net.ipv4.tcp_migrate_req = 1
    when: supervisor == 'systemd'
  - id: kernel
    type: exec
    check: [sh, -c, '! test -w "$0" || grep -qx 1 "$0"', &migrate /proc/sys/net/ipv4/tcp_migrate_req]
    command: [sh, -c, 'echo 1 > "$0"', *migrate]
    when: supervisor == 'systemd'
  - id: selinux-tools
    type: package
    name: policycoreutils-python-utils
    manager: dnf
    when: &confined supervisor == 'systemd' and facts.osFamily == 'redhat' and facts.selinux == 'enabled'
  - id: selinux
    type: selinux
    # Also allows it to listen on any port.
    booleans: [haproxy_connect_any]
    when: *confined
  - id: log-rotation
    type: file
    path: /etc/logrotate.d/shoal-haproxy
    template: logrotate.liquid
    when: supervisor == 'systemd'
  - id: certificate
    type: file
    path: "{{ ownCertificate }}"
    mode: "0600"
    content: "{{ params.tlsCertificate }}\n{{ params.tlsKey }}\n"
    notify: reload
    when: params.tlsCertificate contains '-----BEGIN'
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
    template: private.map.liquid
    notify: reload
    when: ruleKinds contains 'passwords' or ruleKinds contains 'requestHeaders'
  - {
      id: script,
      type: file,
      path: "{{ checkScript }}",
      template: check.lua,
      notify: reload,
      when: checkers != '',
    }
  - id: first-checks
    type: file
    path: "{{ firstChecksScript }}"
    template: first-checks.lua
    notify: reload
    when: hasStandbys != ''
  - id: tell-script
    type: file
    path: "{{ service.directory }}/tell-members.sh"
    mode: "0755"
    template: tell-members.sh.liquid
  # The running process learns its members here. It comes before the file that holds them for the next start: what is undone
  # is undone in reverse, and then this tells the process what is in the file again.
  - id: tell
    type: exec
    command: [sh, "{{ service.directory }}/tell-members.sh", tell, "{{ socket }}"]
    check: [sh, "{{ service.directory }}/tell-members.sh", check, "{{ socket }}"]
    undo:
      [
        sh,
        "{{ service.directory }}/tell-members.sh",
        restore,
        "{{ socket }}",
        "{{ directory }}/shoal-members.cfg",
      ]
    environment: { MEMBERS: "{{ pool }}" }
    timeout: 30s
  - id: certificates-script
    type: file
    path: "{{ service.directory }}/tell-certificates.sh"
    mode: "0755"
    template: tell-certificates.sh.liquid
    when: &linking linked != ''
  # Like `tell`: before the file that its undo reads.
  - id: tell-certificates
    type: exec
    command: [sh, &script "{{ service.directory }}/tell-certificates.sh", tell, "{{ socket }}", "{{ links }}"]
    check: [sh, *script, check, "{{ socket }}", "{{ links }}"]
    undo: [sh, *script, restore, "{{ socket }}", "{{ links }}"]
    environment: { CERTIFICATES: "{{ linked }}" }
    timeout: 1m
    when: *linking
  - id: versions
    type: file
    path: "{{ links }}.versions"
    content: "{{ linked }}"
    validate: &judge # Files that come with this change aren't in their places yet: copies of the files name the new ones.
      - sh
      - -c
      - |
        command -v haproxy > /dev/null || exit 0
        config=$1 members=$2 list=$3 stagedList=$4 links=$5 versions=$6
        shift 6
        [ -f "$config" ] && [ -f "$members" ] || exit 0
        trap 'rm -f "$config.judged" "$config.list" "$config.sed"' EXIT
        {
          echo "s|crt-list '$list'|crt-list '$config.list'|"
          while [ $# -gt 0 ]; do [ -z "$1" ] || [ -z "$2" ] || printf 's|%s\\([ "\047]\\)|%s\\1|\n' "$1" "$2"; shift 2; done
          [ ! -f "$versions" ] || awk -v links="$links" 'NF { print "s|" links "/" $1 "\\([ \047]\\)|" $2 "\\1|" }' "$versions"
        } > "$config.sed"
        [ ! -f "$stagedList" ] || sed -f "$config.sed" "$stagedList" > "$config.list"
        # haproxy 2.6 hangs if it can't read one of these.
        [ ! -f "$config.list" ] || for ca in $(sed -n 's/.*\[ca-file \([^ ]*\) .*/\1/p' "$config.list"); do
          grep -qs 'BEGIN CERTIFICATE' "$ca" || { echo "clientCa: $ca is missing, or has no certificate in PEM"; exit 1; }
        done
        sed -f "$config.sed" "$config" > "$config.judged"
        haproxy -c -f "$config.judged" -f "$members"
      - haproxy
      - "{{ files.config.staged }}"
      - "{{ files.members.staged }}"
      - "{{ links }}.list"
      - "{{ files.names.staged | default: '' }}"
      - "{{ links }}"
      - "{{ files.versions.staged | default: '' }}"
      - "{{ routeMap }}"
      - "{{ files.routes.staged | default: '' }}"
      - "{{ certificatePath }}"
      - "{{ files.certificate.staged | default: '' }}"
      - "{{ ownClientCa }}"
      - "{{ files.authority.staged | default: '' }}"
      - "{{ privateMap }}"
      - "{{ files.private.staged | default: '' }}"
      - "{{ checkScript }}"
      - "{{ files.script.staged | default: '' }}"
      - "{{ firstChecksScript }}"
      - "{{ files['first-checks'].staged | default: '' }}"
    when: *linking
  - id: names
    type: file
    path: "{{ links }}.list"
    template: certificates.list.liquid
    validate: *judge
    notify: reload
    when: params.sites.size > 0 and tls != ''
  - id: routes
    type: file
    path: "{{ routeMap }}"
    template: routes.map.liquid
    validate: *judge
    notify: reload
    when: params.sites.size > 0
  - id: config
    type: file
    path: "{{ directory }}/haproxy.cfg"
    template: haproxy.cfg.liquid
    validate: *judge
    notify: reload
  - id: members
    type: file
    path: "{{ directory }}/shoal-members.cfg"
    template: members.cfg.liquid
    validate: *judge
  - id: report-script
    type: file
    path: "{{ service.directory }}/exceeded-limits.mjs"
    template: exceeded-limits.mjs
  - id: unit
    type: unit
    unit: haproxy.service
    enabled: true
    state: started
    when: supervisor == 'systemd'
  - id: run
    type: service
    validate: [haproxy, -c, -f, "{{ directory }}/haproxy.cfg", -f, "{{ directory }}/shoal-members.cfg"]

process:
  unit: haproxy.service
  command:
    [
      haproxy,
      -W,
      -db,
      -S,
      "{{ socket }},mode,600",
      -f,
      "{{ directory }}/haproxy.cfg",
      -f,
      "{{ directory }}/shoal-members.cfg",
    ]
  reloadSignal: SIGUSR2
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
  - { path: /etc/haproxy/haproxy.cfg, when: supervisor == 'systemd' }
  - { path: /etc/haproxy/conf.d/*.cfg, when: supervisor == 'systemd' and facts.osFamily == 'redhat' }

follows:
  # The cluster's certificates are left out: following them would reload haproxy.
  files: |
    {% unless certificates[certificatePath] %}{{ certificatePath }}{% endunless %}
    {% assign all = params.sites | concat: params.tcp | map: "tls" | compact %}
    {% for path in all %}{% unless certificates[path] %}{{ path }}{% endunless %}
    {% endfor %}{{ backendFiles }}
    {{ clientCaFiles }}
  hosts: "{{ backendHosts }}"

health:
  # The digest proves that it runs with this very configuration: the process before answers 404.
  url: "http://{{ host }}:{{ params.adminPort }}/healthz/{{ files.config.digest }}"
  interval: 2s
  healthyFor: 2s
  deadline: 30s

addresses: |
  {% assign own = params.sites | map: "tls" | compact %}
  {% if params.tlsCertificate != '' %}{% assign shared = true %}{% endif %}
  {% for site in params.sites %}{% for name in site.hosts %}{% unless name contains "*" %}
  {% if site.tls or shared %}https://{{ name }}:{{ params.tlsPort }}{% else %}http://{{ name }}:{{ params.listenPort }}{% endif %}
  {% endunless %}{% endfor %}{% endfor %}
  {% if shared or own.size > 0 %}https://{{ host }}:{{ params.tlsPort }}{% endif %}
  {% if params.listenPort > 0 %}http://{{ host }}:{{ params.listenPort }}{% endif %}
  {% for entry in params.tcp %}{{ host }}:{{ entry.listenPort }}
  {% endfor %}

charts:
  - { title: Open connections, metric: haproxy_process_current_connections, unit: connections }
  - { title: New connections, metric: haproxy_process_connections_total, unit: connections }
  - { title: Received, metric: haproxy_frontend_bytes_in_total, unit: bytes }
  - { title: Sent, metric: haproxy_frontend_bytes_out_total, unit: bytes }
  - { title: Waiting for a server, metric: haproxy_backend_current_queue, unit: requests }
  - { title: Failed connections to servers, metric: haproxy_backend_connection_errors_total, unit: errors }

metrics:
  - type: prometheus
    # The agent reads 1 MiB at most, so many servers or pools are left out.
    url: >-
      http://{{ host }}:{{ params.adminPort }}/metrics?
      {%- assign count = groups | split: " " | size %}
      {%- if count > 40 %}scope=global&scope=frontend
      {%- elsif count > 0 or members.size > 32 %}scope=global&scope=frontend&scope=backend
      {%- else %}no-maint{% endif %}
  - type: haproxy
    url: "http://{{ host }}:{{ params.adminPort }}/servers;csv;no-maint"
    when: members.size <= 32 and pool.size < 20000

logs:
  - source: access
    file: /var/log/haproxy/access.log
    parser: json
    traffic: { status: status, seconds: duration, refused: refused }
    when: supervisor == 'systemd'
  - source: error
    unit: haproxy.service
    when: supervisor == 'systemd'
  - source: access
    stdout: true
    parser: json
    traffic: { status: status, seconds: duration, refused: refused }
    when: supervisor == 'process'

reports:
  - name: limits
    description: Clients that recently exceeded a limit of the parameter protection
    command:
      - "{{ nodeBinary }}"
      - "{{ service.directory }}/exceeded-limits.mjs"
      - "{% if supervisor == 'systemd' %}/var/log/haproxy/access.log{% else %}{{ service.directory }}/../../run/{{ service.name }}.out{% endif %}"
      - "{{ protectionMode }}"
