name: nginx-lb
version: 1.8.0
kind: load-balancer
description: nginx as load balancer for virtual hosts and TCP services

parameters:
  #include shared/balancers/service-parameters.yaml
  #include shared/web/listen-parameters.yaml
  #include shared/web/proxy-parameters.yaml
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
      cookie. Both use consistent hashing, so few clients move when a node joins or leaves. For a PHP application with
      local sessions on several nodes, the default is cookie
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
      retried too, within triesTimeout. A POST is only retried if it never reached a node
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
  #include shared/balancers/port-parameters.yaml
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
  #include shared/balancers/routing-parameters.yaml
  #include shared/web/protection-parameters.yaml slowBody="pause while it sends a request body"

adapter: nginx-lb

variables:
  # Proxies whose word about the client counts.
  trusted: "{{ params.trustedProxies | concat: proxies | uniq | join: ' ' }}"
  #include shared/web/user-proxies-variable.yaml
  #include shared/host/listen-variables.yaml name="address"
  host: "{% if params.listenOn == 'node' %}{{ address }}{% else %}127.0.0.1{% endif %}"
  #include shared/nginx/path-variables.yaml name="nginx"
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
  #include shared/balancers/backend-variables.yaml
  # The workers can't read the agent's directory, and on some hosts not /etc/nginx either.
  poolLinks: "{% if supervisor == 'systemd' %}/etc/shoal-nginx-pools{% else %}{{ service.directory }}/pools{% endif %}"
  # For each pool of a service, a line "LINK TARGET". The target says who serves, and what to ask the agent about.
  poolStates: |-
    {% assign asking = releasedServices | split: " " -%}
    {% for backend in params.compiled.targets -%}
    {% assign poolName = backend.pool -%}
    #include fragments/state-line.liquid
    {% endfor -%}
    {% for pair in params.backends -%}
    {% assign backend = pair[1] -%}
    {% assign poolName = pair[0] | append: "_pool" -%}
    {% if backend.service -%}
    #include fragments/state-line.liquid
    {% endif -%}
    {% endfor -%}
  # Limits in extraConfig can't work together with these. Even a dry run overwrites the numbered captures of serverName.
  protectionMode: >-
    {%- if params.extraConfig contains 'limit_req' or params.extraConfig contains 'limit_conn' %}off
    {%- elsif params.protection.mode %}{{ params.protection.mode }}
    {%- elsif params.serverName contains '(' and params.extraConfig contains '$1' %}off
    {%- else %}dry-run{% endif %}
  #include shared/web/protection-variables.yaml
  # nginx has one switch for the dry run of all its rate limits, and the license's limit must stay in force.
  countsRates: >-
    {%- if protectionMode == "enforce" %}yes
    {%- elsif protectionMode == "dry-run" %}{% unless lease.limits.requestsPerSecond %}yes{% endunless %}{% endif %}

steps:
  #include shared/nginx/install-steps.yaml unit="nginx.service" access="{{ logDirectory }}/access.log" error="{{ logDirectory }}/error.log"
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
  #include shared/balancers/rule-steps.yaml template="private.conf.liquid"
  #include shared/nginx/listener-step.yaml agent="" ports="{{ params.listenPort }} {{ params.tlsPort }} {{ params.healthPort }} {{ params.tcp | map: 'listenPort' | join: ' ' }}"
  - id: link-script
    type: file
    path: &script "{{ service.directory }}/link-pools.sh"
    template: link-pools.sh.liquid
  # Before the file that its undo reads, because steps are undone in reverse.
  - id: links
    type: exec
    command: [sh, *script, set]
    check: [sh, *script, check]
    undo: [sh, *script, restore]
    environment: { STATES: "{{ poolStates }}" }
    timeout: 30s
  - id: members
    type: file
    path: "{{ service.directory }}/pool-states"
    content: "{{ poolStates }}"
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
  #include shared/nginx/run-steps.yaml unit="nginx.service"

process:
  unit: nginx.service
  command: [nginx, -p, "{{ prefix }}", -c, "{{ config }}"]
  reloadSignal: SIGHUP
  stopSignal: SIGQUIT
  stopTimeout: 15s

ports:
  #include shared/balancers/ports.yaml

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
  ports: true

health:
  # The digest proves that the workers run with this very configuration: those of another one answer 404.
  url: "http://{{ host }}:{{ params.adminPort }}/healthz/{{ files.config.digest }}"
  interval: 2s
  healthyFor: 2s
  provedByTraffic: true
  deadline: 30s

#include shared/balancers/addresses.yaml hasCertificate="params.tlsCertificate != '' or params.tlsCertificates.size > 0"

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
    reopenedBy: "{{ pidFile }}"
    parser: json
    traffic: { status: status, seconds: duration, refused: refused }
  - source: error
    file: "{{ logDirectory }}/error.log"
    bounded: true
    reopenedBy: "{{ pidFile }}"
    parser: nginx-error

reports:
  - name: limits
    description: Clients that recently exceeded a limit of the parameter protection
    command:
      - "{{ nodeBinary }}"
      - "{{ service.directory }}/exceeded-limits.mjs"
      - "{{ logDirectory }}/access.log"
      - "{% if protectionMode == 'dry-run' and countsRates == '' %}no-rates{% else %}{{ protectionMode }}{% endif %}"
