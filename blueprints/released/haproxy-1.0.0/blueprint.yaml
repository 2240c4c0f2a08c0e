name: haproxy
version: 1.0.0
description: HAProxy as load balancer before services of this cluster, which it finds by gossip; members come and go without a reload

parameters:
  service:
    type: string
    pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$"
    expected: a service's name, as in the spec
    description: Service of the spec that requests go to
  port:
    type: integer
    minimum: 1
    maximum: 65535
    description: TCP port that the service listens on, on each of its nodes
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
        service: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$", expected: a service's name }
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
    pattern: "^(|/[^;{}'\"\\s]+|-----BEGIN [\\s\\S]+)$"
    expected: a path, or a certificate in PEM
    default: ""
    description: >-
      Certificate with its chain for HTTPS: the path of a file that holds the key as well (or has it beside it as FILE.key), or its text;
      without it there is no HTTPS
  tlsKey:
    type: string
    pattern: "^(|-----BEGIN [\\s\\S]+)$"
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
    description: Path that this load balancer answers itself, for what stands before it; empty for none
  adminPort:
    type: integer
    minimum: 1
    maximum: 65535
    default: 9180
    description: TCP port for the agent on this host, which asks there for health and figures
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

variables:
  address: "{% if node.address contains ':' %}[{{ node.address }}]{% else %}{{ node.address }}{% endif %}"
  host: "{% if params.listenOn == 'node' %}{{ address }}{% else %}127.0.0.1{% endif %}"
  directory: "{% if supervisor == 'systemd' %}/etc/haproxy{% else %}{{ service.directory }}{% endif %}"
  socket: "{% if supervisor == 'systemd' %}/run/haproxy-master.sock{% else %}{{ service.directory }}/master.sock{% endif %}"
  certificatePath: "{% if params.tlsCertificate contains '-----BEGIN' %}{{ service.directory }}/tls.pem{% else %}{{ params.tlsCertificate }}{% endif %}"
  # Each pair of service and port once: "gateway 8080,auth 9000".
  targets: >-
    {%- assign all = params.service | append: " " | append: params.port %}
    {%- for rule in params.paths %}{% assign all = all | append: "," | append: rule.service | append: " " | append: rule.port %}{% endfor %}
    {{- all | split: "," | uniq | join: "," }}
  # Who serves them, a line each: "gateway_8080 10.0.0.5 8080"; each pool twice, with checks and (_any) without.
  pool: |-
    {% assign all = targets | split: "," -%}
    {% for target in all -%}
    {% assign parts = target | split: " " -%}
    {% assign serving = members | serving: parts[0] -%}
    {% for member in serving -%}
    {{ parts[0] }}_{{ parts[1] }} {{ member.host }} {{ parts[1] }}
    {{ parts[0] }}_{{ parts[1] }}_any {{ member.host }} {{ parts[1] }}
    {% endfor -%}
    {% endfor -%}
  # Places for members in each backend. More of them need a reload, so they are counted in steps.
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
  - id: log-rotation
    type: file
    path: /etc/logrotate.d/shoal-haproxy
    template: logrotate.liquid
    when: supervisor == 'systemd'
  - id: certificate
    type: file
    path: "{{ service.directory }}/tls.pem"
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
  - id: config
    type: file
    path: "{{ directory }}/haproxy.cfg"
    template: haproxy.cfg.liquid
    validate: &judge # A certificate that comes with this change isn't in its place yet: the configuration is judged with the staged one.
      - sh
      - -c
      - |
        command -v haproxy > /dev/null || exit 0
        [ -f "$1" ] && [ -f "$2" ] || exit 0
        SHOAL_CERTIFICATE=$3 haproxy -c -f "$1" -f "$2"
      - haproxy
      - "{{ files.config.staged }}"
      - "{{ files.members.staged }}"
      - "{% if params.tlsCertificate contains '-----BEGIN' %}{{ files.certificate.staged }}{% else %}{{ certificatePath }}{% endif %}"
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

health:
  # The digest proves that it runs with this very configuration: the process before answers 404.
  url: "http://{{ host }}:{{ params.adminPort }}/healthz/{{ files.config.digest }}"
  interval: 2s
  healthyFor: 2s
  deadline: 30s

metrics:
  - type: prometheus
    url: "http://{{ host }}:{{ params.adminPort }}/metrics"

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
