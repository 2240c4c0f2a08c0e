name: nginx-lb
version: 1.6.0
description: nginx as load balancer for virtual hosts and TCP services

parameters:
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
    description: >-
      Addresses to listen on: all addresses of the host, or only the address that the node uses in the cluster
  ipv6:
    type: boolean
    default: false
    description: Listen on all IPv6 addresses too. Only applies if listenOn is all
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
  serverName:
    type: string
    pattern: "^[^;{}]+$"
    default: _
    description: Host names to serve, in the syntax of nginx's server_name
  sticky:
    type: string
    enum: [none, ip, cookie]
    default: none
    description: >-
      Session affinity for the parameters service and paths: keep each client on one node, by its IP address or by a
      cookie. Both use consistent hashing, so few clients move when a node joins or leaves
  stickyCookie:
    type: string
    pattern: "^[A-Za-z][A-Za-z0-9_]{0,62}$"
    expected: letters, digits and '_', beginning with a letter
    default: shoal_client
    description: Name of the cookie for session affinity, if sticky is cookie
  retryOn:
    type: array
    items: { type: integer, enum: [403, 404, 429, 500, 502, 503, 504] }
    uniqueItems: true
    default: [502, 503, 504]
    description: >-
      Status codes after which an idempotent request is retried on another node. Connection errors and timeouts are
      always retried. A POST is only retried if it never reached a node
  tries:
    type: integer
    minimum: 1
    maximum: 100
    default: 3
    description: Maximum number of attempts for one request, including the first
  triesTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 10s
    default: 10s
    description: Time after which a failed request is no longer retried on another node
  maxFails:
    type: integer
    minimum: 0
    maximum: 1000
    default: 2
    description: >-
      Number of failures within failTimeout after which a node is skipped. 0 never skips a node. If all nodes are
      skipped, all are used, unless sticky is set
  failTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 5s
    default: 5s
    description: Period in which failures count towards maxFails, and for which the node is then skipped
  connectTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 1s
    default: 1s
    description: How long to wait for a connection to a backend before the attempt fails
  readTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 30s
    default: 30s
    description: >-
      How long to wait for more of a backend's response before the attempt fails. If a backend's host loses power,
      its open requests wait this long
  sendTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 30s
    default: 30s
    description: How long a backend may stall while it receives a request before the attempt fails
  clientTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 60s
    default: 60s
    description: >-
      How long a client may stall while it sends a request or reads a response before its connection is closed
  idleTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 65s
    default: 65s
    description: How long an idle client connection stays open between two requests (the keep-alive timeout)
  holdTimeout:
    type: string
    pattern: "^(0|[1-9][0-9]{0,2})s$"
    expected: seconds from 0s to 999s
    default: 60s
    description: >-
      How long requests wait at the load balancer while Shoal restarts a service's only instance. After that, they get
      a 503
  assetExtensions:
    type: array
    maxItems: 50
    items: { type: string, pattern: "^[a-z0-9]{1,16}$", expected: "an extension without its dot, such as css" }
    default: [js, mjs, css, map, wasm, woff, woff2, ttf, otf, svg, png, jpg, jpeg, gif, webp, avif, ico]
    description: >-
      File extensions of static assets. While two versions of a service run, a request for such a file goes to an
      instance that has the file. An empty list turns this off
  shutdownTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m|h)$"
    expected: a time such as 5m
    default: 5m
    description: >-
      How long open connections, such as WebSockets and TCP sessions, may continue after a reload before they are
      closed
  keepalive:
    type: integer
    minimum: 1
    maximum: 10000
    default: 32
    description: Number of idle connections to a backend that each worker process keeps open for reuse
  maxBodySize:
    type: string
    pattern: "^[0-9]+[kKmMgG]?$"
    expected: a size such as 512k or 10m
    default: 1m
    description: Maximum size of a request body, such as 10m. Larger requests get a 413. "0" means no limit
  tlsCertificate:
    type: string
    basic: true
    pattern: "^(|/[^;{}'\"]+|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a path, or a certificate in PEM
    refersTo: certificate
    default: ""
    description: >-
      Default certificate for HTTPS, with its chain: { certificate: NAME }, PEM text, or the path of a file on the
      host
  tlsKey:
    type: string
    secret: true
    pattern: "^(|/[^;{}'\"]+|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a path, or a private key in PEM (a secret)
    default: ""
    description: >-
      Private key of tlsCertificate, as a path on the host or as PEM text from a secret. Leave it empty if the
      certificate's file includes the key
  tlsCertificates:
    type: array
    items:
      type: object
      properties:
        serverName:
          type: string
          pattern: '^[^;{}''"]+$'
          expected: "host names, such as shop.example *.shop.example"
          description: Host names that get this certificate, separated by spaces
        certificate:
          type: string
          pattern: '^/[^;{}''"]+$'
          expected: a path
          description: Path of the PEM file with the certificate and its chain
        key:
          type: string
          pattern: '^/[^;{}''"]+$'
          expected: a path
          description: Path of the PEM file with the private key
      required: [serverName, certificate, key]
      additionalProperties: false
    default: []
    description: >-
      Additional certificate files, chosen by the host name that the client requests. Other names get
      tlsCertificate, or else the first entry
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
    description: TLS versions that clients can use
  tlsRedirect:
    type: boolean
    default: true
    description: Redirect HTTP to HTTPS with status 308, for host names that have a certificate
  healthPath:
    type: string
    pattern: "^(|(/[A-Za-z0-9._~-]+)+)$"
    expected: a path such as /healthz
    default: /healthz
    description: Path that the load balancer itself answers with 200, even while it is drained. Empty turns it off
  adminPort:
    type: integer
    minimum: 1
    maximum: 65535
    default: 9180
    description: TCP port where the agent reads the load balancer's health and metrics. Only the host itself can use it
  workerProcesses:
    type: string
    pattern: "^(auto|[1-9][0-9]{0,2})$"
    expected: auto, or a number in quotes
    default: auto
    description: Number of nginx worker processes. auto starts one for each processor core
  workerConnections:
    type: integer
    minimum: 16
    maximum: 1000000
    default: 4096
    description: Maximum number of connections for each worker process, including those to backends
  user:
    type: string
    pattern: "^[a-z_][a-z0-9_-]*$"
    default: www-data
    description: >-
      System user of the worker processes. On Red Hat systems, www-data stands for nginx. Without systemd, they run
      as the agent's user
  extraConfig:
    type: string
    default: ""
    description: >-
      Additional directives for nginx's server blocks. nginx validates them before the configuration is replaced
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
            Session affinity: keep each client on one server, by its IP address or by a cookie. Default: none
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
          enum: [request, ip]
          description: >-
            How split chooses a backend: anew for each request, or by ip, so that a client always gets the same one.
            Default: request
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
          description: IP addresses and networks that have access. All other clients get a 403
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
            title: User name
            pattern: "^[A-Za-z0-9][A-Za-z0-9._@-]{0,62}$"
            expected: a user name from letters, digits and ._@-
          additionalProperties: { type: string, title: Password, minLength: 1, maxLength: 200, secret: true }
          description: Require HTTP Basic authentication with one of these user names and its password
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
          description: Require a client certificate from clientCa with one of these common names. "*" accepts any name
        login: &login
          type: object
          group: rule
          properties:
            backend:
              type: string
              keyOf: backends
              description: Name of the backend that runs oauth2-proxy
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
            backend:
              type: string
              keyOf: backends
              description: Name of the backend that runs the authentication server
            path:
              type: string
              pattern: "^/[A-Za-z0-9/._~?&=%:,-]{0,500}$"
              expected: a path such as /verify
              description: "Path to request from the authentication server. Default: /"
            copyHeaders:
              type: array
              minItems: 1
              maxItems: 16
              uniqueItems: true
              items: &header { type: string, pattern: "^[A-Za-z][A-Za-z0-9-]{0,62}$", expected: a header's name }
              description: Headers to copy from the authentication server's response into the request to the application
          required: [backend]
          additionalProperties: false
          description: >-
            Require approval by an authentication server for each request. Routes that only redirect skip this check
        requestHeaders: &requestHeaders
          type: object
          group: rule
          minProperties: 1
          maxProperties: 32
          propertyNames:
            &headerName { title: Header, pattern: "^[A-Za-z][A-Za-z0-9-]{0,62}$", expected: a header's name }
          additionalProperties: &headerValue
            type: string
            maxLength: 2000
            pattern: "^[ -~]*$"
            expected: one line of ASCII text, without a line break
          description: Headers to set in requests to the backend. An empty value removes the header
        responseHeaders: &responseHeaders
          type: object
          group: rule
          minProperties: 1
          maxProperties: 32
          propertyNames: *headerName
          additionalProperties: *headerValue
          description: Headers to set in responses to the client. An empty value removes the header
        hsts: &hsts
          type: object
          group: rule
          properties:
            days:
              type: integer
              minimum: 0
              maximum: 3650
              description: Number of days for which browsers use only HTTPS. 0 makes them forget the policy
            subdomains:
              type: boolean
              description: Apply the HSTS policy to all subdomains too
            preload:
              type: boolean
              description: Allow browsers to add this host name to their built-in HSTS preload list
          required: [days]
          additionalProperties: false
          description: Send Strict-Transport-Security (HSTS), which makes browsers use only HTTPS for this host name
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
              description: Origins whose scripts may read the responses, such as https://app.example. "*" allows all
            methods:
              type: array
              minItems: 1
              uniqueItems: true
              items: { type: string, enum: [GET, HEAD, POST, PUT, PATCH, DELETE] }
              description: "HTTP methods that scripts may use. Default: GET, HEAD, POST, PUT, PATCH and DELETE"
            headers:
              type: array
              minItems: 1
              maxItems: 32
              items: *header
              description: "Request headers that scripts may send. Default: any"
            exposeHeaders:
              type: array
              minItems: 1
              maxItems: 32
              items: *header
              description: Additional response headers that scripts may read
            credentials:
              type: boolean
              description: Allow cross-origin requests with cookies or other credentials
          required: [origins]
          additionalProperties: false
          description: Allow cross-origin requests (CORS) from scripts on other sites
        compress: &compress
          type: boolean
          group: rule
          description: Compress text responses with gzip
        maxBodySize: &maxBodySize
          type: string
          group: rule
          pattern: "^[0-9]{1,9}[kKmMgG]?$"
          expected: a size such as 512k or 10m
          description: Maximum size of a request body, such as 10m. Larger requests get a 413. "0" means no limit
        readTimeout: &readTimeout
          type: string
          group: rule
          pattern: "^[1-9][0-9]{0,3}(ms|s|m)$"
          expected: a time such as 30s
          description: How long to wait for more of the backend's response before the request fails
        stream: &stream
          type: boolean
          group: rule
          description: Pass responses on without buffering, and allow pauses of up to an hour, as event streams need
        maintenance: &maintenance
          type: object
          group: rule
          properties:
            enabled:
              type: boolean
              description: Show the maintenance page
            message:
              type: string
              minLength: 1
              maxLength: 500
              description: Text that visitors see on the maintenance page
            except:
              type: array
              minItems: 1
              maxItems: 100
              uniqueItems: true
              items: *network
              description: Clients from these addresses and networks still reach the backend
          required: [enabled]
          additionalProperties: false
          description: Answer requests with a maintenance page and status 503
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
      Additional TCP port that serves only healthPath and readyPath, without TLS or PROXY protocol. 0 turns it off
  protection:
    type: object
    properties:
      mode:
        type: string
        enum: ["off", dry-run, enforce]
        description: >-
          What happens to requests over a limit: enforce refuses them, and dry-run only marks them in the access log.
          Default: dry-run
      client:
        type: object
        properties:
          requestsPerSecond:
            type: integer
            minimum: 1
            maximum: 100000
            description: "Sustained number of requests per second that one client may send. Default: 50"
          burst:
            type: integer
            minimum: 1
            maximum: 100000
            description: "Number of requests that one client may send at once. Default: 4 times requestsPerSecond"
          connections:
            type: integer
            minimum: 1
            maximum: 65535
            description: "Maximum number of concurrent connections from one client. Default: 200"
        additionalProperties: false
        description: Limits for each client, which is an IPv4 address or an IPv6 /64
      network:
        type: object
        properties:
          requestsPerSecond:
            type: integer
            minimum: 1
            maximum: 100000
            description: "Sustained number of requests per second that one network may send. Default: 250"
          burst:
            type: integer
            minimum: 1
            maximum: 100000
            description: "Number of requests that one network may send at once. Default: 4 times requestsPerSecond"
          connections:
            type: integer
            minimum: 1
            maximum: 65535
            description: "Maximum number of concurrent connections from one network. Default: 1000"
        additionalProperties: false
        description: Limits for all clients of a network together, which is an IPv4 /24 or an IPv6 /48
      headerTimeout:
        type: string
        pattern: "^[1-9][0-9]{0,3}(ms|s|m)$"
        expected: a time such as 10s
        description: "How long a client may take to send a request's headers. Default: 10s"
      bodyTimeout:
        type: string
        pattern: "^[1-9][0-9]{0,3}(ms|s|m)$"
        expected: a time such as 10s
        description: "How long a client may pause while it sends a request body. Default: 30s"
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
        description: IP addresses and networks that are exempt from the limits on requests and connections
    additionalProperties: false
    default: {}
    description: Rate limits and timeouts against floods and slow clients. Each node counts requests separately

adapter: nginx-lb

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
  # Proxies that may send a PROXY header to a TCP service. Debian's nginx 1.18 lacks the module that checks them.
  tcpProxies: "{% assign uses = params.tcp | map: 'proxyProtocol' %}{% if uses contains true %}{{ params.trustedProxies | join: ' ' }}{% endif %}"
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
  clientCaPath: "{% if params.clientCa contains '-----BEGIN' %}{{ ownClientCa }}{% else %}{{ params.clientCa }}{% endif %}"
  clientCaFiles: |-
    {{ params.sites | map: "clientCa" | compact | push: clientCaPath | uniq | join: "\n" | strip }}
  systemCa: "{% if facts.osFamily == 'redhat' %}/etc/pki/tls/certs/ca-bundle.crt{% else %}/etc/ssl/certs/ca-certificates.crt{% endif %}"
  compressedTypes: text/plain text/css text/csv text/javascript text/xml application/javascript application/json application/xml application/rss+xml application/atom+xml image/svg+xml
  # Empty if the agent can't be asked about releases, for example an older one.
  releasedServices: "{% if service.releases %}{{ params.compiled.services | join: ' ' }}{% endif %}"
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
    unit: "nginx.service"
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
    minVersion: "1.18"
    when: supervisor == 'systemd'
  - id: stream-module
    type: package
    name: libnginx-mod-stream
    minVersion: "{% if tcpProxies != '' %}1.22{% endif %}"
    hint: "{% if tcpProxies != '' %}Only proxyProtocol in tcp needs this version. Use the blueprint haproxy, or a newer system{% else %}Add a repository that has it{% endif %}"
    when: supervisor == 'systemd' and params.tcp.size > 0 and facts.osFamily != 'redhat'
  - id: stream-module-rpm
    type: package
    name: nginx-mod-stream
    manager: dnf
    when: supervisor == 'systemd' and params.tcp.size > 0 and facts.osFamily == 'redhat'
  # nginx knows this directive since 1.21.4. Its version is unknown until the package is installed.
  - id: half-close
    type: exec
    check: [sh, -c, 'sh -c "$PRINT" | cmp -s - "$FILE"']
    command: [sh, -c, 'sh -c "$PRINT" > "$FILE"']
    undo: [rm, -f, "{{ service.directory }}/half-close.conf"]
    environment:
      FILE: "{{ service.directory }}/half-close.conf"
      PRINT: |
        version=$(nginx -v 2>&1 | sed -n 's|^nginx version: [^/]*/||p')
        if printf '1.21.4\n%s\n' "$version" | sort -CV; then echo 'proxy_half_close on;'; fi
    when: params.tcp.size > 0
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
    when: params.compiled.private.size > 0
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
    unit: "nginx.service"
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
  {% if params.service != "" or params.sites.size == 0 %}
  {% if shared or own.size > 0 %}https://{{ host }}:{{ params.tlsPort }}{% endif %}
  {% if params.listenPort > 0 %}http://{{ host }}:{{ params.listenPort }}{% endif %}
  {% endif %}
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
    bounded: true
    parser: json
    traffic: { status: status, seconds: duration, refused: refused }
  - source: error
    file: "{{ logDirectory }}/error.log"
    bounded: true
    parser: nginx-error

reports:
  - name: limits
    description: Clients that recently exceeded a limit of the parameter protection
    command:
      - "{{ nodeBinary }}"
      - "{{ service.directory }}/exceeded-limits.mjs"
      - "{{ logDirectory }}/access.log"
      - "{% if protectionMode == 'dry-run' and countsRates == '' %}no-rates{% else %}{{ protectionMode }}{% endif %}"
