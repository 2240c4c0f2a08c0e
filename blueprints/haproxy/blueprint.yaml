name: haproxy
version: 1.8.0
kind: load-balancer
description: HAProxy as load balancer for virtual hosts and TCP services; nodes and certificates change without a reload

parameters:
  #include shared/balancers/service-parameters.yaml
  #include shared/web/listen-parameters.yaml
  sticky:
    type: string
    enum: [none, ip, cookie]
    default: none
    description: >-
      Session affinity for the parameters service and paths: keep each client on one node, by its IP address or by a
      cookie. With ip, two load balancers may choose different nodes. Clients of an unavailable node move to another.
      For a PHP application with local sessions on several nodes, the default is cookie
  stickyCookie:
    type: string
    pattern: "^[A-Za-z][A-Za-z0-9_]{0,62}$"
    expected: letters, digits and '_', beginning with a letter
    default: shoal_node
    description: Name of the cookie for session affinity, if sticky is cookie
  retryOn:
    type: array
    items: { type: integer, enum: [403, 404, 500, 502, 503, 504] }
    uniqueItems: true
    default: [502, 503, 504]
    description: >-
      Status codes after which an idempotent request is retried on another node. A connection that fails or
      breaks is always retried. A POST is only retried if it never reached a node
  retryOnTimeout:
    type: boolean
    default: false
    description: >-
      Also retry an idempotent request after readTimeout, although the first node may still be working on it.
      A readTimeout that isn't longer than lostTimeout is always retried
  tries:
    type: integer
    minimum: 1
    maximum: 100
    default: 3
    description: Maximum number of attempts for one request, including the first
  maxFails:
    type: integer
    minimum: 0
    maximum: 1000
    default: 2
    description: >-
      Number of consecutive failed connections after which a node is skipped until it passes a health check. With 0,
      only health checks remove a node
  checkPath:
    type: string
    pattern: "^(|/[^\\s\"'\\\\]*)$"
    expected: a path such as /healthz
    default: ""
    description: >-
      Path for HTTP health checks, which each node of service and paths must answer with 2xx or 3xx. If empty, a
      check only connects
  checkHost:
    type: string
    pattern: "^(|[A-Za-z0-9][A-Za-z0-9.-]{0,252}(:[0-9]{1,5})?)$"
    expected: a host name, with or without a port
    default: ""
    description: "Host header of the health checks for checkPath. Default: the name of the checked service"
  checkInterval:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 1s
    default: 1s
    description: >-
      Time between health checks. A node is skipped after three failed checks, and used again after one successful
      check. If all nodes fail, all are used
  checkTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 2s
    default: 2s
    description: How long a node may take to answer a health check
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
    description: How long to wait for more of a backend's response before the attempt fails
  lostTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 4s
    default: 4s
    description: >-
      How long a backend's host may leave packets unanswered before its open requests are retried on another node.
      A slow application doesn't trigger this. Values below 4s count as 4s, and values above 2m as 2m
  #include shared/balancers/client-parameters.yaml
  #include shared/balancers/release-parameters.yaml
  shutdownTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m|h)$"
    expected: a time such as 5m
    default: 5m
    description: >-
      How long open connections, such as WebSockets and TCP sessions, may continue after a reload before they are
      closed
  maxConnections:
    type: integer
    minimum: 16
    maximum: 1000000
    default: 4000
    description: Maximum number of concurrent client connections. The host must allow twice as many file descriptors
  maxBodySize:
    type: string
    pattern: "^[0-9]+[kKmMgG]?$"
    expected: a size such as 512k or 10m
    default: 1m
    description: >-
      Maximum size of a request body, such as 10m. Larger requests get a 413. "0"
      means no limit
  tlsCertificate:
    type: string
    basic: true
    pattern: "^(|/[^;{}'\"\\s]+|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a path, or a certificate in PEM
    refersTo: certificate
    default: ""
    description: >-
      Default certificate for HTTPS: { certificate: NAME }, PEM text, or a path on the host. A file must include the
      chain and the key, or have the key next to it as FILE.key. From a directory, each client gets the certificate
      for the name that it requests
  tlsKey:
    type: string
    secret: true
    pattern: "^(|[\\s\\S]*-----BEGIN [\\s\\S]+)$"
    expected: a private key in PEM (a secret)
    default: ""
    description: Private key as PEM text, from a secret. Only needed if tlsCertificate is PEM text
  #include shared/balancers/port-parameters.yaml
  #include shared/web/proxy-parameters.yaml
  threads:
    type: integer
    minimum: 0
    maximum: 64
    default: 0
    description: Number of HAProxy threads. 0 starts one for each processor core
  extraConfig:
    type: string
    default: ""
    description: >-
      Additional lines for HAProxy's HTTP frontend. HAProxy validates them before the configuration is replaced
  #include shared/balancers/routing-parameters.yaml
  #include shared/web/protection-parameters.yaml slowBody="take to send a body, or its first 30 KiB"

adapter: haproxy

variables:
  # Proxies whose word about the client counts.
  trusted: "{{ params.trustedProxies | concat: proxies | uniq | join: ' ' }}"
  #include shared/web/user-proxies-variable.yaml
  #include shared/host/listen-variables.yaml name="address"
  host: "{% if params.listenOn == 'node' %}{{ address }}{% else %}127.0.0.1{% endif %}"
  directory: "{% if supervisor == 'systemd' %}/etc/haproxy{% else %}{{ service.directory }}{% endif %}"
  socket: "{% if supervisor == 'systemd' %}/run/haproxy-master.sock{% else %}{{ service.directory }}/master.sock{% endif %}"
  reloadSocket: "{{ socket | replace_last: 'master', 'reload' }}"
  # SELinux doesn't let haproxy read the agent's directory.
  ownCertificate: "{% if facts.osFamily == 'redhat' %}{{ directory }}/shoal-tls.pem{% else %}{{ service.directory }}/tls.pem{% endif %}"
  certificatePath: "{% if params.tlsCertificate contains '-----BEGIN' %}{{ ownCertificate }}{% else %}{{ params.tlsCertificate }}{% endif %}"
  tls: "{% assign own = params.sites | map: 'tls' | compact %}{% if params.tlsCertificate != '' or own.size > 0 %}yes{% endif %}"
  tcpPorts: |-
    {% for entry in params.tcp %}{{ entry.listenPort }}
    {% endfor %}
  #include shared/balancers/backend-variables.yaml
  # haproxy knows each of the cluster's certificates by a link, so that a new version needs no reload. A line each: "shop.pem /path/of/the/version.pem".
  links: "{{ directory }}/shoal-certificates"
  linked: |-
    {% if certificates %}{% for pair in certificates %}{{ pair[1].name }}.pem {{ pair[0] }}
    {% endfor %}{% endif %}
  defaultCertificate: "{% if certificates[certificatePath] %}{{ links }}/{{ certificates[certificatePath].name }}.pem{% else %}{{ certificatePath }}{% endif %}"
  # Its own names would win over those of a virtual host that asks for clients' certificates. The list can't name a directory.
  listsDefault: "{% assign file = defaultCertificate | split: '/' | last %}{% if params.compiled.uses contains 'clientCertificates' and file contains '.' %}yes{% endif %}"
  ownClientCa: "{{ directory }}/shoal-client-ca.pem"
  routeMap: "{{ directory }}/shoal-routes.map"
  privateMap: "{{ directory }}/shoal-private.map"
  checkScript: "{{ directory }}/shoal-check.lua"
  firstChecksScript: "{{ directory }}/shoal-first-checks.lua"
  releaseScript: "{{ directory }}/shoal-release.lua"
  unansweredScript: "{{ directory }}/shoal-unanswered.lua"
  grpcStatusScript: "{{ directory }}/shoal-grpc-status.lua"
  tooLargeScript: "{{ directory }}/shoal-too-large.lua"
  membersScript: "{{ directory }}/shoal-members.lua"
  consumersScript: "{{ directory }}/shoal-consumers.lua"
  knowsConsumers: "{% if params.compiled.uses contains 'consumers' or params.compiled.uses contains 'rateLimit' %}yes{% endif %}"
  # Threads must share the limits. The other programs follow, so that a request never changes between two states of Lua.
  loadLua: "lua-load{% if knowsConsumers == '' %}-per-thread{% endif %}"
  # haproxy reads this file while it runs, so it is inside its chroot.
  poolsFile: "{% if supervisor == 'systemd' %}/var/lib/haproxy{% else %}{{ service.directory }}{% endif %}/shoal-pools"
  # The members of all pools, as members.lua reads them. A release ends last, when the pools are ready for that.
  pools: |-
    {% for target in params.compiled.targets -%}
    #include fragments/tiers.liquid service="target.service" port="target.port" sticky="params.sticky" primaryOnly="false"
    {%- for tier in tiers -%}
    [{{ target.pool }}/{{ tier }}s]
    {% for member in tierMembers[forloop.index0] -%}
    {{ member.host }} {{ member.port | default: target.port }}
    {% endfor %}{% endfor -%}
    {% endfor -%}
    {% for group in params.compiled.pools -%}
    {% assign backend = params.backends[group.backend] -%}
    {% unless backend.service %}{% continue %}{% endunless -%}
    #include fragments/tiers.liquid service="backend.service" port="backend.port" sticky="backend.sticky" primaryOnly="backend.primaryOnly"
    {%- for tier in tiers -%}
    [{{ group.name }}/{{ tier }}{{ backend.service }}_{{ backend.port }}_]{% if group.tcp and backend.primaryOnly %} await-check{% endif %}
    {% for member in tierMembers[forloop.index0] -%}
    {{ member.host }} {{ member.port | default: backend.port }} weight={{ backend.weights[member.name] | default: 1 }}
    {% endfor %}{% endfor -%}
    {% endfor -%}
    {% assign all = releasedServices | split: " " -%}
    {% for name in all -%}
    [shoal.releases/{{ name }}_]
    127.0.0.1 2 weight={{ service.releases.asks[name] | default: 0 | plus: 1 }}
    {% endfor -%}
  # Places for each pool of `backends`, by the nodes that run its service.
  groupPlaces: >-
    {%- if params.compiled.pools.size > 0 %}{% assign running = members | map: "services" %}{% endif %}
    {%- for group in params.compiled.pools %}{% assign backend = params.backends[group.backend] %}
    {%- if backend.service %}{% assign serving = members | serving: backend.service, backend.port %}
    {{- running | map: backend.service | compact | size | at_least: serving.size | divided_by: 16 | floor | plus: 1 | times: 16 }},
    {%- else %}0,{% endif %}
    {%- endfor %}
  # Places for members in each pool of `service` and `paths`. More of them need a reload, so they are counted in steps.
  places: "{{ members.size | divided_by: 16 | floor | plus: 1 | times: 16 }}"
  # The operator's own page for a 413 replaces Shoal's.
  hasOwn413: "{% if params.extraConfig contains 'errorfile 413' or params.extraConfig contains 'status 413' or params.extraConfig contains 'errorfiles' %}yes{% endif %}"
  # Limits in extraConfig can't work together with these.
  protectionMode: >-
    {%- if params.extraConfig contains 'track-sc0' or params.extraConfig contains 'track-sc1' %}off
    {%- else %}{{ params.protection.mode | default: "dry-run" }}{% endif %}
  #include shared/web/protection-variables.yaml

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
    minVersion: "2.4"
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
  #include shared/balancers/rule-steps.yaml template="private.map.liquid"
  - {
      id: script,
      type: file,
      path: "{{ checkScript }}",
      template: check.lua,
      notify: reload,
      when: params.compiled.checkers.size > 0,
    }
  - id: first-checks
    type: file
    path: "{{ firstChecksScript }}"
    template: first-checks.lua
    notify: reload
    when: params.compiled.hasStandbys
  - id: release-script
    type: file
    path: "{{ releaseScript }}"
    template: release.lua
    notify: reload
    when: releasedServices != ''
  - id: consumers-script
    type: file
    path: "{{ consumersScript }}"
    template: consumers.lua
    notify: reload
    when: knowsConsumers != ''
  - { id: unanswered, type: file, path: "{{ unansweredScript }}", template: unanswered.lua, notify: reload }
  - { id: grpc-status, type: file, path: "{{ grpcStatusScript }}", template: grpc-status.lua, notify: reload }
  - { id: too-large, type: file, path: "{{ tooLargeScript }}", template: too-large.lua, notify: reload }
  - { id: members-script, type: file, path: "{{ membersScript }}", template: members.lua, notify: reload }
  - { id: pools, type: file, path: "{{ poolsFile }}", mode: "0644", content: "{{ pools }}" }
  # The process reads that file every second, also after a rollback. This step makes it read at once, and shows that it has.
  # A process that doesn't run will start with the members in its configuration.
  - id: tell
    type: exec
    command: [sh, -c, 'echo "@1 shoal members read" | socat -t 20 - "UNIX-CONNECT:$0"', "{{ socket }}"]
    check:
      - sh
      - -c
      - |
        [ -S "$0" ] || exit 0
        command -v socat > /dev/null && ! echo "@1 shoal members" | socat -t 5 - "UNIX-CONNECT:$0" 2> /dev/null | grep ^outdated
      - "{{ socket }}"
    timeout: 30s
  - id: certificates-script
    type: file
    path: "{{ service.directory }}/tell-certificates.sh"
    mode: "0755"
    template: tell-certificates.sh.liquid
    when: &linking linked != ''
  # Before the file that its undo reads, because steps are undone in reverse.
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
        trap 'rm -f "$config.judged" "$config.members" "$config.list" "$config.sed"' EXIT
        {
          echo "s|crt-list '$list'|crt-list '$config.list'|"
          while [ $# -gt 0 ]; do [ -z "$1" ] || [ -z "$2" ] || printf 's|%s\\([ "\047]\\)|%s\\1|g\n' "$1" "$2"; shift 2; done
          [ ! -f "$versions" ] || awk -v links="$links" 'NF { print "s|" links "/" $1 "\\([ \047]\\)|" $2 "\\1|" }' "$versions"
        } > "$config.sed"
        [ ! -f "$stagedList" ] || sed -f "$config.sed" "$stagedList" > "$config.list"
        # haproxy 2.6 hangs if it can't read one of these.
        [ ! -f "$config.list" ] || for ca in $(sed -n 's/.*\[ca-file \([^ ]*\) .*/\1/p' "$config.list"); do
          grep -qs 'BEGIN CERTIFICATE' "$ca" || { echo "clientCa: $ca is missing, or has no certificate in PEM"; exit 1; }
        done
        sed -f "$config.sed" "$config" > "$config.judged"
        sed -f "$config.sed" "$members" > "$config.members"
        haproxy -c -f "$config.judged" -f "$config.members"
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
      - "{{ releaseScript }}"
      - "{{ files['release-script'].staged | default: '' }}"
      - "{{ consumersScript }}"
      - "{{ files['consumers-script'].staged | default: '' }}"
      - "{{ unansweredScript }}"
      - "{{ files.unanswered.staged | default: '' }}"
      - "{{ grpcStatusScript }}"
      - "{{ files['grpc-status'].staged | default: '' }}"
      - "{{ membersScript }}"
      - "{{ files['members-script'].staged | default: '' }}"
      - "{{ tooLargeScript }}"
      - "{{ files['too-large'].staged | default: '' }}"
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
  #include shared/balancers/ports.yaml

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
  ports: true

health:
  # The digest proves that it runs with this very configuration: the process before answers 404.
  url: "http://{{ host }}:{{ params.adminPort }}/healthz/{{ files.config.digest }}"
  interval: 2s
  healthyFor: 2s
  deadline: 30s

#include shared/balancers/addresses.yaml hasCertificate="params.tlsCertificate != ''"

charts:
  - { title: Open connections, metric: haproxy_process_current_connections, unit: connections }
  - { title: New connections, metric: haproxy_process_connections_total, unit: connections }
  - { title: Received, metric: haproxy_frontend_bytes_in_total, unit: bytes }
  - { title: Sent, metric: haproxy_frontend_bytes_out_total, unit: bytes }
  - { title: Waiting for a server, metric: haproxy_backend_current_queue, unit: requests }
  - { title: Failed connections to servers, metric: haproxy_backend_connection_errors_total, unit: errors }

metrics:
  - type: prometheus
    # The agent reads 2 MiB at most, so many servers or pools are left out.
    url: >-
      http://{{ host }}:{{ params.adminPort }}/metrics?
      {%- assign count = params.compiled.pools.size %}
      {%- if count > 40 %}scope=global&scope=frontend
      {%- elsif count > 0 or members.size > 32 %}scope=global&scope=frontend&scope=backend
      {%- else %}no-maint{% endif %}
  - type: haproxy
    url: "http://{{ host }}:{{ params.adminPort }}/servers;csv;no-maint"
    when: members.size <= 32 and pools.size < 20000

logs:
  - source: access
    file: /var/log/haproxy/access.log
    bounded: true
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
