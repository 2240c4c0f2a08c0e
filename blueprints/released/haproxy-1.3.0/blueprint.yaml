name: haproxy
version: 1.3.0
description: HAProxy as load balancer for sites and TCP services; nodes and certificates change without a reload

parameters:
  service:
    type: string
    pattern: "^(|[A-Za-z0-9][A-Za-z0-9-]{0,62})$"
    expected: a service's name, as in the spec
    refersTo: service
    default: ""
    description: Service of the spec that gets all requests that belong to no site; without it they get a 404
  backendPort:
    type: integer
    minimum: 0
    maximum: 65535
    default: 0
    formerName: port
    description: TCP port that this service listens on, on each of its nodes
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
    minimum: 1
    maximum: 65535
    default: 80
    description: TCP port for HTTP
  listenOn:
    type: string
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
    pattern: "^(|/[^;{}'\"\\s]+|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a path, or a certificate in PEM
    default: ""
    description: >-
      Certificate with its chain for HTTPS: the path of a file that holds the key as well (or has it beside it as FILE.key), the path of a directory of such
      files, of which each client gets the one for the name it asks for, or a text; without it there is no HTTPS
  tlsKey:
    type: string
    pattern: "^(|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a private key in PEM (a secret)
    default: ""
    description: The text of the private key (a secret), when tlsCertificate is a text
  tlsPort:
    type: integer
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
            backend: { type: string, description: The backend that gets the copies }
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
    description: Named groups of servers that sites and tcp send traffic to
  sites:
    type: array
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
          description: "The certificate for these names. Default: tlsCertificate"
        tlsRedirect: { type: boolean, description: Replaces the parameter tlsRedirect for this site }
        backend: &backend { type: string, description: Send the traffic to this backend }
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
        routes:
          type: array
          maxItems: 100
          items:
            type: object
            properties:
              path:
                type: string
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
            additionalProperties: false
          description: The first route that matches is used. If none does, the site's own backend, split or redirect
      required: [hosts]
      additionalProperties: false
    default: []
    description: What to do with HTTP and HTTPS requests, by host name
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
  systemCa: "{% if facts.osFamily == 'redhat' %}/etc/pki/tls/certs/ca-bundle.crt{% else %}/etc/ssl/certs/ca-certificates.crt{% endif %}"
  # haproxy knows each of the cluster's certificates by a link, so that a new version needs no reload. A line each: "shop.pem /path/of/the/version.pem".
  links: "{{ directory }}/shoal-certificates"
  linked: |-
    {% if certificates %}{% for pair in certificates %}{{ pair[1].name }}.pem {{ pair[0] }}
    {% endfor %}{% endif %}
  routeMap: "{{ directory }}/shoal-routes.map"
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
  # The prefix "primary." lets the agent know that servers which fail their check aren't down.
  groups: >-
    {%- capture all %}
    {%- for site in params.sites %}{% assign routes = site.routes | default: nil | push: site %}
    {%- for route in routes %}
    {%- if route.backend %} {{ route.backend }}_pool/{{ route.backend }}{% endif %}
    {%- if route.split %}{% for share in route.split %} {{ share[0] }}_pool/{{ share[0] }}{% endfor %}{% endif %}
    {%- endfor %}{% endfor %}
    {%- for entry in params.tcp %}{% assign index = forloop.index0 %}{% assign routes = entry.routes | default: nil | push: entry %}
    {%- for route in routes %}{% if route.backend %} {% if params.backends[route.backend].primaryOnly %}primary.{% endif %}{{ route.backend }}_tcp{{ entry.listenPort }}/{{ route.backend }}/{{ index }}{% endif %}{% endfor %}
    {%- endfor %}
    {%- endcapture %}
    {{- all | strip | split: " " | uniq | join: " " }}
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

steps:
  # Before the package, which starts the service at once: with Debian's own configuration it would fail.
  - id: unit-file
    type: dropin
    unit: haproxy.service
    name: shoal
    template: unit.conf.liquid
    when: supervisor == 'systemd'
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
        config=$1 members=$2 list=$3 stagedList=$4 own=$5 stagedOwn=$6 links=$7 versions=$8 map=$9 stagedMap=${10}
        [ -f "$config" ] && [ -f "$members" ] || exit 0
        trap 'rm -f "$config.judged" "$config.list" "$config.sed"' EXIT
        {
          echo "s|crt-list '$list'|crt-list '$config.list'|"
          echo "s|('$map')|('$stagedMap')|"
          [ "$own" = "$stagedOwn" ] || echo "s|crt '$own'|crt '$stagedOwn'|"
          [ ! -f "$versions" ] || awk -v links="$links" 'NF { print "s|" links "/" $1 "\\([ \047]\\)|" $2 "\\1|" }' "$versions"
        } > "$config.sed"
        [ ! -f "$stagedList" ] || sed -f "$config.sed" "$stagedList" > "$config.list"
        sed -f "$config.sed" "$config" > "$config.judged"
        haproxy -c -f "$config.judged" -f "$members"
      - haproxy
      - "{{ files.config.staged }}"
      - "{{ files.members.staged }}"
      - "{{ links }}.list"
      - "{{ files.names.staged | default: '' }}"
      - "{{ certificatePath }}"
      - "{{ files.certificate.staged | default: certificatePath }}"
      - "{{ links }}"
      - "{{ files.versions.staged | default: '' }}"
      - "{{ routeMap }}"
      - "{{ files.routes.staged | default: '' }}"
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
  hosts: "{{ backendHosts }}"

health:
  # The digest proves that it runs with this very configuration: the process before answers 404.
  url: "http://{{ host }}:{{ params.adminPort }}/healthz/{{ files.config.digest }}"
  interval: 2s
  healthyFor: 2s
  deadline: 30s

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
