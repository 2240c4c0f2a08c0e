# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: nginx
version: 1.6.0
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
    description: >-
      Addresses to listen on: all addresses of the host, or only the address that the node uses in the cluster
  ipv6:
    type: boolean
    default: false
    description: Listen on all IPv6 addresses too. Only applies if listenOn is all
  serverName:
    type: string
    pattern: "^[^;{}]+$"
    default: _
    description: Host names to serve, in the syntax of nginx's server_name
  body:
    type: string
    basic: true
    default: ""
    description: Content of a single page to serve at /. Only used without root, upload and upstreams
  root:
    type: string
    basic: true
    pattern: "^(/[^;{}]*)?$"
    default: ""
    description: Directory on the host whose files are served. If empty, nginx serves upload or body
  upload:
    type: string
    insteadOf: [root, body]
    pattern: '^(\w[\w.-]*@sha256:[0-9a-f]{64})?$'
    expected: a reference as shoal upload add prints it
    default: ""
    description: >-
      Reference to an uploaded release, which shoal deploy sets for you. If you apply a spec that names no upload or
      other source, the service keeps its current upload
  assetPaths:
    type: array
    items:
      type: string
      pattern: '^[\w@][\w.@+-]*(/[\w@][\w.@+-]*)*$'
      expected: a directory in the upload, such as assets
    uniqueItems: true
    maxItems: 20
    default: []
    examples: [[assets]]
    description: >-
      Directories of the upload whose files have a hash in their names. The previous release's files stay available
      there, for pages that are still open
  upstreams:
    type: array
    basic: true
    items:
      type: string
      pattern: '^[^;{}\s]+:[0-9]+$'
      expected: an address with a port, such as 10.0.0.5:8080
    default: []
    description: Servers (host:port) to proxy requests to, round robin. If set, root and body aren't served
  memberPort:
    type: integer
    minimum: 0
    maximum: 65535
    default: 0
    description: >-
      Proxy requests to this TCP port on every live member of the cluster, in addition to upstreams. 0 turns this
      off
  readTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,5}(ms|s|m)$"
    expected: a time such as 60s
    default: 60s
    description: >-
      How long to wait for more of a backend's response before the request fails. WebSockets and event streams may
      pause for an hour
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
    default: 1024
    description: Maximum number of connections for each worker process, including those to backends
  clientMaxBodySize:
    type: string
    pattern: "^[0-9]+[kKmMgG]?$"
    expected: a size such as 512k or 10m
    default: 1m
    description: Maximum size of a request body, such as 10m. Larger requests get a 413
  user:
    type: string
    pattern: "^[a-z_][a-z0-9_-]*$"
    default: www-data
    description: >-
      System user of the worker processes. On Red Hat systems, www-data stands for nginx. Without systemd, they run
      as the agent's user
  keepExistingSites:
    type: boolean
    default: false
    description: >-
      Keep serving the host's own virtual hosts from /etc/nginx/sites-enabled and /etc/nginx/conf.d. On a shared
      port, they get the requests for their names. This service gets the rest, or only those for serverName if you
      set it. Needs systemd
  ownUnit:
    type: boolean
    default: false
    description: >-
      Run in the systemd unit shoal-nginx-SERVICE instead of the package's unit, so that one host can run several
      such services
  extraConfig:
    type: string
    default: ""
    description: >-
      Additional directives for nginx's server blocks. nginx validates them before the configuration is replaced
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

adapter: nginx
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
  unit: &unit "{% if params.ownUnit %}shoal-nginx-{{ service.name }}{% else %}nginx{% endif %}.service"
  instance: "nginx{% if params.ownUnit %}-shoal-{{ service.name }}{% endif %}"
  config: "{% if supervisor == 'systemd' %}/etc/nginx/{{ instance }}.conf{% else %}{{ service.directory }}/nginx.conf{% endif %}"
  pidFile: "{% if supervisor == 'systemd' %}/run/{{ instance }}.pid{% else %}{{ service.directory }}/nginx.pid{% endif %}"
  # What relative names in the configuration are relative to: Debian's own under systemd.
  prefix: "{% if supervisor == 'systemd' %}/usr/share/nginx/{% else %}{{ service.directory }}/{% endif %}"
  logDirectory: "{% if supervisor == 'systemd' %}/var/log/nginx{% else %}{{ service.directory }}{% endif %}"
  # The package rotates *.log, and then only signals its own unit.
  errorLog: "{{ logDirectory }}/{% if params.ownUnit %}shoal-{{ service.name }}.error{% else %}error.log{% endif %}"
  # The host's own sites keep theirs.
  accessLog: "{{ logDirectory }}/{% if params.ownUnit %}shoal-{{ service.name }}.access{% elsif keepsSites != '' %}shoal-{{ service.name }}.access.log{% else %}access.log{% endif %}"
  # Under systemd the workers' own user has to read it: the agent's directory is closed to that user.
  webRoot: "{% if supervisor == 'systemd' %}/var/www/shoal-{{ service.name }}{% else %}{{ service.directory }}/www{% endif %}"
  releases: "{% if supervisor == 'systemd' %}/var/www/shoal.releases-{{ service.name }}{% else %}{{ service.directory }}/releases{% endif %}"
  release: "{{ releases }}/{{ params.upload | split: ':' | last | slice: 0, 16 }}"
  archive: "{{ release }}/{{ params.upload | split: '@' | first }}"
  # All releases in $0 except the wanted one, $1, and two others: the one that the file $2 names, then the newest.
  oldReleases: |-
    { grep -os "$0/[0-9a-f]*/" "$2"; ls -dt "$0"/*/ 2> /dev/null; } | awk -v wanted="$1/" '$0 != wanted && !seen[$0]++' | tail -n +3
  # The files of the release in $0 that the configuration $2 still serves, unless that is the wanted one, $1.
  previousFiles: grep -os "$0/[0-9a-f]*/files" "$2" | grep -vxF "$1/files"
  documentRoot: "{% if params.upload != '' %}{{ release }}/files{% else %}{{ params.root | default: webRoot }}{% endif %}"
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
  - id: presets
    type: directory
    path: /etc/systemd/system-preset
    when: &ownUnit supervisor == 'systemd' and params.ownUnit
  # A new package's unit would start without its settings. A service that uses that unit enables it.
  - id: preset
    type: file
    path: /etc/systemd/system-preset/10-shoal-nginx-{{ service.name }}.preset
    content: "disable nginx.service\n"
    when: *ownUnit
  - id: own-unit
    type: file
    path: /etc/systemd/system/{{ unit }}
    template: unit.liquid
    notify: restart
    when: *ownUnit
  # Debian's unit leaves nginx stopped after a crash, and after a boot at which a name couldn't be resolved.
  - id: restart
    type: dropin
    unit: "{{ unit }}"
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
  - id: old-releases
    type: exec
    check: [sh, -c, 'test -z "$({{ oldReleases }})"', "{{ releases }}", "{{ release }}", "{{ config }}"]
    command:
      [
        sh,
        -c,
        "{{ oldReleases }} | xargs -r -d '\\n' rm -rf",
        "{{ releases }}",
        "{{ release }}",
        "{{ config }}",
      ]
    # The controller still has them.
    undo: ["true"]
    when: &uploaded params.upload != ''
  - { id: releases, type: directory, path: "{{ releases }}", when: *uploaded }
  - { id: release, type: directory, path: "{{ release }}", when: *uploaded }
  - {
      id: unzip,
      type: package,
      name: unzip,
      when: "supervisor == 'systemd' and params.upload contains '.zip@'",
    }
  - id: download
    type: download
    upload: "{{ params.upload }}"
    path: "{{ archive }}"
    when: *uploaded
  - { id: unpack, type: archive, source: "{{ archive }}", path: "{{ release }}/files", when: *uploaded }
  - id: previous-release
    type: exec
    check:
      [
        sh,
        -c,
        '! old=$({{ previousFiles }}) || [ "$(readlink "$1/previous")" = "$old" ]',
        "{{ releases }}",
        "{{ release }}",
        "{{ config }}",
      ]
    command:
      [
        sh,
        -c,
        'ln -sfn "$({{ previousFiles }})" "$1/previous"',
        "{{ releases }}",
        "{{ release }}",
        "{{ config }}",
      ]
    undo: [rm, -f, "{{ release }}/previous"]
    when: params.upload != '' and params.assetPaths.size > 0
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
    unit: "{{ unit }}"
    enabled: true
    state: started
    when: supervisor == 'systemd'
  - id: run
    type: service
    validate: [nginx, -t, -q, -p, "{{ prefix }}", -c, "{{ config }}"]

process:
  unit: *unit
  command: [nginx, -p, "{{ prefix }}", -c, "{{ config }}"]
  reloadSignal: SIGHUP
  stopSignal: SIGQUIT
  stopTimeout: 15s

ports:
  - name: http
    port: "{{ params.listenPort }}"
    address: "{% if params.listenOn == 'node' %}{{ node.address }}{% endif %}"

replaces:
  - { path: /etc/nginx/nginx.conf, when: supervisor == 'systemd' and params.ownUnit == false }
  - path: /etc/nginx/conf.d/*.conf
    keep: &sites "To keep these virtual hosts, set the parameter keepExistingSites: true."
    when: &dropsSites supervisor == 'systemd' and params.keepExistingSites == false and params.ownUnit == false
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
    bounded: true
    parser: json
    traffic: { status: status, seconds: duration, refused: refused }
  - source: error
    file: "{{ errorLog }}"
    bounded: true
    parser: nginx-error

reports:
  - name: limits
    description: Clients that recently exceeded a limit of the parameter protection
    command:
      - "{{ nodeBinary }}"
      - "{{ service.directory }}/exceeded-limits.mjs"
      - "{{ accessLog }}"
      - "{% if protectionMode == 'dry-run' and countsRates == '' %}no-rates{% else %}{{ protectionMode }}{% endif %}"
