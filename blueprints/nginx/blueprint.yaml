# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: nginx
version: 1.8.0
kind: gateway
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
  #include shared/web/listen-parameters.yaml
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
  #include shared/uploads/parameter.yaml insteadOf="root, body"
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
  #include shared/web/proxy-parameters.yaml
  #include shared/web/health-parameter.yaml program="web server"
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
  #include shared/systemd/own-unit-parameter.yaml name="nginx"
  extraConfig:
    type: string
    default: ""
    description: >-
      Additional directives for nginx's server blocks. nginx validates them before the configuration is replaced
  #include shared/web/protection-parameters.yaml slowBody="pause while it sends a request body"

adapter: nginx
checks: checks.liquid

variables:
  # Proxies whose word about the client counts.
  trusted: "{{ params.trustedProxies | concat: proxies | uniq | join: ' ' }}"
  #include shared/web/user-proxies-variable.yaml
  #include shared/host/listen-variables.yaml name="address"
  # A loopback address that only this node uses, also where several nodes share a host: 127.128.0.2 for 127.0.0.2.
  agentAddress: >-
    {%- assign parts = node.address | split: "." %}
    {%- if parts.size == 4 %}127.{{ parts[1] | plus: 128 | modulo: 256 }}.{{ parts[2] }}.{{ parts[3] }}{% else %}127.128.0.1{% endif %}
  workerUser: "{% if facts.osFamily == 'redhat' and params.user == 'www-data' %}nginx{% else %}{{ params.user }}{% endif %}"
  keepsSites: "{% if params.keepExistingSites and supervisor == 'systemd' %}yes{% endif %}"
  unit: &unit "{% if params.ownUnit %}shoal-nginx-{{ service.name }}{% else %}nginx{% endif %}.service"
  instance: "nginx{% if params.ownUnit %}-shoal-{{ service.name }}{% endif %}"
  #include shared/nginx/path-variables.yaml name="{{ instance }}"
  # The package rotates *.log, and then only signals its own unit.
  errorLog: "{{ logDirectory }}/{% if params.ownUnit %}shoal-{{ service.name }}.error{% else %}error.log{% endif %}"
  # The host's own sites keep theirs.
  accessLog: "{{ logDirectory }}/{% if params.ownUnit %}shoal-{{ service.name }}.access{% elsif keepsSites != '' %}shoal-{{ service.name }}.access.log{% else %}access.log{% endif %}"
  # Under systemd the workers' own user has to read it: the agent's directory is closed to that user.
  webRoot: "{% if supervisor == 'systemd' %}/var/www/shoal-{{ service.name }}{% else %}{{ service.directory }}/www{% endif %}"
  releases: "{% if supervisor == 'systemd' %}/var/www/shoal.releases-{{ service.name }}{% else %}{{ service.directory }}/releases{% endif %}"
  release: "{{ releases }}/{{ params.upload | split: ':' | last | slice: 0, 16 }}"
  archive: "{{ release }}/{{ params.upload | split: '@' | first }}"
  #include shared/uploads/old-releases-variable.yaml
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
  #include shared/web/protection-variables.yaml
  # nginx has one switch for the dry run of all its rate limits, and the license's limit must stay in force.
  countsRates: >-
    {%- if protectionMode == "enforce" %}yes
    {%- elsif protectionMode == "dry-run" %}{% unless lease.limits.requestsPerSecond %}yes{% endunless %}{% endif %}

steps:
  #include shared/systemd/own-unit-steps.yaml name="nginx"
  #include shared/nginx/install-steps.yaml unit="{{ unit }}" access="{{ accessLog }}" error="{{ errorLog }}"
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
  # A site may be behind a password.
  - id: releases
    type: directory
    path: "{{ releases }}"
    mode: "0750"
    groupOf: "{% if supervisor == 'systemd' %}{{ workerUser }}{% endif %}"
    when: *uploaded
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
  - id: unpack
    type: archive
    source: "{{ archive }}"
    path: "{{ release }}/files"
    normalize: true
    keepPrivate: true
    when: *uploaded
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
  #include shared/nginx/listener-step.yaml agent="{{ agentAddress }}" ports="{{ params.listenPort }}"
  - id: config
    type: file
    path: "{{ config }}"
    template: nginx.conf.liquid
    validate: [nginx, -t, -q, -p, "{{ prefix }}", -c, "{{ staged }}"]
    notify: reload
  #include shared/nginx/run-steps.yaml unit="{{ unit }}"

process:
  unit: *unit
  command: [nginx, -p, "{{ prefix }}", -c, "{{ config }}"]
  reloadSignal: SIGHUP
  stopSignal: SIGQUIT
  stopTimeout: 15s

ports:
  - name: http
    port: "{{ params.listenPort }}"
    address: "{% if params.listenOn == 'node' %}{{ listenAddress }}{% endif %}"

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
    reopenedBy: "{{ pidFile }}"
    parser: json
    traffic: { status: status, seconds: duration, refused: refused }
  - source: error
    file: "{{ errorLog }}"
    bounded: true
    reopenedBy: "{{ pidFile }}"
    parser: nginx-error

reports:
  - name: limits
    description: Clients that recently exceeded a limit of the parameter protection
    command:
      - "{{ nodeBinary }}"
      - "{{ service.directory }}/exceeded-limits.mjs"
      - "{{ accessLog }}"
      - "{% if protectionMode == 'dry-run' and countsRates == '' %}no-rates{% else %}{{ protectionMode }}{% endif %}"
