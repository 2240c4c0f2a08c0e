name: nginx-lb
version: 1.1.0
description: nginx as load balancer before services of this cluster, which it finds by gossip

parameters:
  service:
    type: string
    pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$"
    expected: a service's name, as in the spec
    refersTo: service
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
    pattern: "^(|/[^;{}'\"]+|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a path, or a certificate in PEM
    default: ""
    description: Certificate with its chain for HTTPS, its path on the host or its text; without it there is no HTTPS
  tlsKey:
    type: string
    pattern: "^(|/[^;{}'\"]+|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a path, or a private key in PEM (a secret)
    default: ""
    description: The certificate's private key, its path on the host or its text (a secret)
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
    description: User of the worker processes (under systemd; a child process of the agent stays the agent's user)
  extraConfig:
    type: string
    default: ""
    description: Directives for the server block, passed on as they are; nginx itself judges them before anything is touched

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
  tls: "{% if certificatePath != '' or params.tlsCertificates.size > 0 %}yes{% endif %}"
  keyPath: "{% if params.tlsKey contains '-----BEGIN' %}{{ service.directory }}/tls.key{% else %}{{ params.tlsKey }}{% endif %}"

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
  - id: certificate
    type: file
    path: "{{ service.directory }}/tls.crt"
    mode: "0644"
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
  # nginx can't bind to all addresses of a port while it listens on one of them, or the other way round. So before listenOn changes, it reloads its present
  # configuration with both, as sockets that may share the port; the new configuration then keeps the one that it wants.
  - id: listener
    type: exec
    check:
      - sh
      - -c
      - &listener |
        action=$1 config=$2 wanted=$4 own=$5 agent=$6 ports=$7
        pid=$(cat "$3" 2> /dev/null) && [ "$(cat "/proc/$pid/comm" 2> /dev/null)" = nginx ] || exit 0
        # Whether the sockets at a port are for "all" addresses or those of the "node".
        held() {
          sockets=$(ls -l "/proc/$pid/fd" | sed -n 's/.*socket:.\([0-9]*\).$/\1/p' | tr '\n' ' ')
          awk -v port="$(printf %04X "$1")" -v sockets="$sockets" '
            BEGIN { count = split(sockets, list, " "); for (i = 1; i <= count; i++) ours[list[i]] = 1 }
            $4 == "0A" && ($10 in ours) { split($2, at, ":"); if (at[2] == port) print (at[1] ~ /^0+$/ ? "all" : "node") }
          ' $(ls /proc/net/tcp /proc/net/tcp6 2> /dev/null)
        }
        # Whether each port that is in use has a socket of that kind.
        has() {
          for port in $ports; do
            case " $(held "$port" | tr '\n' ' ')" in "  " | " " | *" $1 "*) ;; *) return 1 ;; esac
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
      - "" # no address of the agent's own
      - &ports "{{ params.listenPort }} {{ params.tlsPort }}"
    command: [sh, -c, *listener, listener, move, *config, *pid, *wanted, *address, "", *ports]
    undo: [sh, -c, *listener, listener, undo, *config, *pid, *wanted, *address, "", *ports]
  - id: config
    type: file
    path: "{{ config }}"
    template: nginx.conf.liquid
    validate:
      # A certificate that comes with this change isn't in its place yet: the configuration is judged with the staged one.
      - sh
      - -c
      - |
        command -v nginx > /dev/null || exit 0
        config=$1
        if [ "$3$5" != "$4$6" ]; then
          config=$1.judged
          trap 'rm -f "$config"' EXIT
          sed -e "s|ssl_certificate \"$3\";|ssl_certificate \"$4\";|" -e "s|ssl_certificate_key \"$5\";|ssl_certificate_key \"$6\";|" "$1" > "$config"
        fi
        nginx -t -q -p "$2" -c "$config"
      - nginx
      - "{{ staged }}"
      - "{{ prefix }}"
      - "{{ certificatePath }}"
      - "{% if params.tlsCertificate contains '-----BEGIN' %}{{ files.certificate.staged }}{% else %}{{ certificatePath }}{% endif %}"
      - "{{ keyPath }}"
      - "{% if params.tlsKey contains '-----BEGIN' %}{{ files.key.staged }}{% else %}{{ keyPath }}{% endif %}"
    notify: reload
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
    when: params.tlsCertificate != '' or params.tlsCertificates.size > 0
  - name: admin
    port: "{{ params.adminPort }}"
    address: "{{ host }}"

replaces:
  - { path: /etc/nginx/nginx.conf, when: supervisor == 'systemd' }
  - path: /etc/nginx/conf.d/*.conf
    keep: &sites To keep these sites, use the blueprint haproxy, or another host.
    when: supervisor == 'systemd'
  - { path: /etc/nginx/sites-enabled/*, keep: *sites, when: supervisor == 'systemd' }

follows:
  files: |
    {{ certificatePath }}
    {{ keyPath }}
    {% for other in params.tlsCertificates %}{{ other.certificate }}
    {{ other.key }}
    {% endfor %}

health:
  # The digest proves that the workers run with this very configuration: those of another one answer 404.
  url: "http://{{ host }}:{{ params.adminPort }}/healthz/{{ files.config.digest }}"
  interval: 2s
  healthyFor: 2s
  deadline: 30s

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
