# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: nginx
version: 1.5.0
description: nginx as web server or reverse proxy

parameters:
  listenPort:
    formerName: port
    basic: true
    type: integer
    minimum: 1
    maximum: 65535
    default: 80
    description: TCP port to listen on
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
  serverName:
    type: string
    pattern: "^[^;{}]+$"
    default: _
    description: Host names that are served, as in nginx's server_name
  body:
    type: string
    basic: true
    default: ""
    description: Content of the page at /, when neither root nor upstreams are given
  root:
    type: string
    basic: true
    pattern: "^(/[^;{}]*)?$"
    default: ""
    description: Directory whose files are served; empty serves body
  upstreams:
    type: array
    basic: true
    items:
      type: string
      pattern: '^[^;{}\s]+:[0-9]+$'
      expected: an address with a port, such as 10.0.0.5:8080
    default: []
    description: Addresses (host:port) that requests are passed to, in turn; they come before root and body
  memberPort:
    type: integer
    minimum: 0
    maximum: 65535
    default: 0
    description: When not 0, requests are passed to this port of every living member of the cluster as well
  readTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 60s
    default: 60s
    description: How long a backend may be silent while it answers. Websockets and event streams may be silent for an hour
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
    default: 1024
    description: Connections that each worker may hold
  clientMaxBodySize:
    type: string
    pattern: "^[0-9]+[kKmMgG]?$"
    expected: a size such as 512k or 10m
    default: 1m
    description: Largest request body
  user:
    type: string
    pattern: "^[a-z_][a-z0-9_-]*$"
    default: www-data
    description: User of the worker processes (under systemd; a child process of the agent stays the agent's user). On Red Hat's family, www-data means nginx
  keepExistingSites:
    type: boolean
    default: false
    description: >-
      Under systemd, keep serving the virtual hosts that this host's nginx has in /etc/nginx/sites-enabled and /etc/nginx/conf.d. On a shared port they get
      the requests for their own server names, and this service gets all others, or only those for its serverName if that is set
  extraConfig:
    type: string
    default: ""
    description: Directives for the server block, passed on as they are; nginx itself judges them before anything is touched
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
  # A loopback address that only this node uses, also where several nodes share a host: 127.128.0.2 for 127.0.0.2.
  agentAddress: >-
    {%- assign parts = node.address | split: "." %}
    {%- if parts.size == 4 %}127.{{ parts[1] | plus: 128 | modulo: 256 }}.{{ parts[2] }}.{{ parts[3] }}{% else %}127.128.0.1{% endif %}
  keepsSites: "{% if params.keepExistingSites and supervisor == 'systemd' %}yes{% endif %}"
  config: "{% if supervisor == 'systemd' %}/etc/nginx/nginx.conf{% else %}{{ service.directory }}/nginx.conf{% endif %}"
  pidFile: "{% if supervisor == 'systemd' %}/run/nginx.pid{% else %}{{ service.directory }}/nginx.pid{% endif %}"
  # What relative names in the configuration are relative to: Debian's own under systemd.
  prefix: "{% if supervisor == 'systemd' %}/usr/share/nginx/{% else %}{{ service.directory }}/{% endif %}"
  logDirectory: "{% if supervisor == 'systemd' %}/var/log/nginx{% else %}{{ service.directory }}{% endif %}"
  # The host's own sites keep theirs.
  accessLog: "{{ logDirectory }}/{% if keepsSites != '' %}shoal-{{ service.name }}.access.log{% else %}access.log{% endif %}"
  # Under systemd the workers' own user has to read it: the agent's directory is closed to that user.
  webRoot: "{% if supervisor == 'systemd' %}/var/www/shoal-{{ service.name }}{% else %}{{ service.directory }}/www{% endif %}"
  # Limits in extraConfig can't work together with these. Even a dry run overwrites the numbered captures of serverName,
  # and replaces the limits in the host's own files.
  protectionMode: >-
    {%- if params.extraConfig contains 'limit_req' or params.extraConfig contains 'limit_conn' %}off
    {%- elsif params.protection.mode %}{{ params.protection.mode }}
    {%- elsif keepsSites != '' %}off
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
  - id: selinux-tools
    type: package
    name: policycoreutils-python-utils
    manager: dnf
    when: &confined supervisor == 'systemd' and facts.osFamily == 'redhat' and facts.selinux == 'enabled'
  - id: selinux
    type: selinux
    booleans:
      - httpd_setrlimit
      - "{% if params.upstreams.size > 0 or params.memberPort > 0 or params.extraConfig contains '_pass' %}httpd_can_network_connect{% endif %}"
    ports: ["{{ params.listenPort }}"]
    when: *confined
  - id: web-root
    type: directory
    path: "{{ webRoot }}"
  - id: index
    type: file
    path: "{{ webRoot }}/index.html"
    content: "{{ params.body }}"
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
      - &agent "{{ agentAddress }}"
      - &ports "{{ params.listenPort }}"
    command: [sh, -c, *listener, listener, move, *config, *pid, *wanted, *address, *agent, *ports]
    undo: [sh, -c, *listener, listener, undo, *config, *pid, *wanted, *address, *agent, *ports]
  - id: config
    type: file
    path: "{{ config }}"
    template: nginx.conf.liquid
    validate: [nginx, -t, -q, -p, "{{ prefix }}", -c, "{{ staged }}"]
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
    address: "{% if params.listenOn == 'node' %}{{ node.address }}{% endif %}"

replaces:
  - { path: /etc/nginx/nginx.conf, when: supervisor == 'systemd' }
  - path: /etc/nginx/conf.d/*.conf
    keep: &sites "To keep these virtual hosts, set the parameter keepExistingSites: true."
    when: &dropsSites supervisor == 'systemd' and params.keepExistingSites == false
  - { path: /etc/nginx/sites-enabled/*, keep: *sites, when: *dropsSites }

follows:
  hosts: |
    {% for upstream in params.upstreams %}{{ upstream | split: ":" | first }}
    {% endfor %}

health:
  # The digest proves that the workers run with this very configuration: those of another one answer 404.
  url: "http://{{ agentAddress }}:{{ params.listenPort }}/healthz/{{ files.config.digest }}"
  interval: 2s
  healthyFor: 2s
  provedByTraffic: true
  deadline: 30s

charts:
  - { title: Open connections, metric: connections, unit: connections }
  - { title: New connections, metric: accepted_total, unit: connections }
  - { title: Requests in progress, metric: writing, unit: requests }
  - { title: Idle connections, metric: waiting, unit: connections }

metrics:
  - type: nginx-stub-status
    url: "http://{{ agentAddress }}:{{ params.listenPort }}/status"

logs:
  - source: access
    file: "{{ accessLog }}"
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
      - "{{ accessLog }}"
      - "{% if protectionMode == 'dry-run' and countsRates == '' %}no-rates{% else %}{{ protectionMode }}{% endif %}"
