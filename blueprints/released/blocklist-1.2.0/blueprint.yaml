# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: blocklist
version: 1.2.0
description: Enforces the cluster's bans with nftables, and bans clients that flood or scan a load balancer
checks: checks.liquid

parameters:
  ports:
    type: array
    items: { type: integer, minimum: 1, maximum: 65535 }
    minItems: 1
    maxItems: 100
    default: [80, 443]
    description: TCP and UDP ports that banned clients can't reach
  allow:
    type: array
    items:
      type: string
      pattern: "^((25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)(\\.(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)){3}(/(3[0-2]|[12]?\\d))?|[0-9a-fA-F]*:[0-9a-fA-F:]+(/(12[0-8]|1[01]\\d|[1-9]?\\d))?)$"
      expected: an IP address or a network such as 192.0.2.0/24
    maxItems: 1000
    default: []
    description: Addresses and networks that are never banned
  accessLogs:
    type: array
    items: { type: string, pattern: "^/[^\\n*]+$", expected: an absolute path without * }
    maxItems: 20
    default: [/var/log/haproxy/access.log, /var/log/nginx/access.log]
    description: >-
      Paths of the JSON access logs in which floods and scans are detected. Missing files are ignored. With an empty
      list, this node only enforces bans
  floodRate:
    type: integer
    minimum: 0
    maximum: 100000
    default: 100
    description: >-
      Sustained number of requests per second that one client may send to one node. 0 turns flood detection off
  floodBurst:
    type: integer
    minimum: 1
    maximum: 1000000
    default: 500
    description: Number of requests in excess of floodRate after which a client is banned
  banDuration:
    type: string
    pattern: "^([1-9]\\d{1,3}s|[1-9]\\d{0,2}m|[1-9]\\d?h|[1-7]d)$"
    expected: a duration from 10s to 7d, such as 15m or 4h
    default: 15m
    description: How long a detected client is banned
  dryRun:
    type: boolean
    default: false
    description: >-
      List detected clients in the report dry-run instead of banning them. Bans from operators and other services
      are still enforced
  crowdsec:
    type: boolean
    default: true
    description: Run CrowdSec to detect scans
  scenarios:
    type: array
    items:
      type: string
      pattern: "^[A-Za-z0-9][\\w-]*/[A-Za-z0-9][\\w.-]*$"
      expected: a name such as crowdsecurity/http-probing
    minItems: 1
    maxItems: 200
    default:
      - crowdsecurity/http-probing
      - crowdsecurity/http-sensitive-files
      - crowdsecurity/http-path-traversal-probing
      - crowdsecurity/http-backdoors-attempts
      - crowdsecurity/http-sqli-probing
      - crowdsecurity/http-xss-probing
      - crowdsecurity/http-cve
    description: CrowdSec scenarios and collections that detect scans, by their names in /usr/share/crowdsec/hub
  healthPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8470
    description: TCP port of /health and /metrics on 127.0.0.1
  crowdsecPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8471
    description: TCP port of CrowdSec's local API on 127.0.0.1

variables:
  unit: blocklist-{{ service.name }}
  table: shoal-blocklist-{{ service.name }}
  command: /usr/local/sbin/blocklist-{{ service.name }}
  config: /etc/shoal-blocklist/{{ service.name }}
  program: "{{ config }}/program"
  state: shoal-blocklist/{{ service.name }}
  feed: /run/{{ unit }}/requests.log
  monitor: http://127.0.0.1:{{ params.healthPort }}

steps:
  # A file, because a plan on the nodes runs its validation.
  - id: supported
    type: file
    path: "{{ service.directory }}/requirements"
    content: "The blueprint blocklist needs systemd, apt, and Python 3.10 or later.\n"
    validate:
      - sh
      - -c
      - >-
        test "$0" = systemd && test -x /usr/bin/apt-get &&
        ! /usr/bin/python3 -V 2>&1 | grep -q '^Python 3\.[0-9]\.' || { cat "$1"; exit 1; }
      - "{{ supervisor }}"
      - "{{ staged }}"
  - {
      id: python,
      type: package,
      name: python3,
      minVersion: "3.10",
      hint: "Use a newer system, such as Debian 12",
    }
  - { id: user, type: user, name: shoal-blocklist, system: true }
  - { id: config, type: directory, path: "{{ config }}" }
  - { id: program, type: directory, path: "{{ program }}" }
  - { id: kit-command-py, type: file, path: "{{ program }}/kit_command.py", template: kit_command.py, notify: restart }
  - { id: kit-host-py, type: file, path: "{{ program }}/kit_host.py", template: kit_host.py, notify: restart }
  - { id: kit-http-py, type: file, path: "{{ program }}/kit_http.py", template: kit_http.py, notify: restart }
  - { id: kit-monitor-py, type: file, path: "{{ program }}/kit_monitor.py", template: kit_monitor.py, notify: restart }
  - { id: crowdsec-py, type: file, path: "{{ program }}/crowdsec.py", template: crowdsec.py, notify: restart }
  - { id: detector-py, type: file, path: "{{ program }}/detector.py", template: detector.py, notify: restart }
  - { id: enforcer-py, type: file, path: "{{ program }}/enforcer.py", template: enforcer.py, notify: restart }
  - { id: judge-py, type: file, path: "{{ program }}/judge.py", template: judge.py, notify: restart }
  - { id: local-py, type: file, path: "{{ program }}/local.py", template: local.py, notify: restart }
  - { id: main-py, type: file, path: "{{ program }}/main.py", template: main.py, notify: restart }
  - { id: ruleset-py, type: file, path: "{{ program }}/ruleset.py", template: ruleset.py, notify: restart }
  - { id: tail-py, type: file, path: "{{ program }}/tail.py", template: tail.py, notify: restart }
  - id: command
    type: file
    path: "{{ command }}"
    mode: "0755"
    content: |
      #!/bin/sh
      exec /usr/bin/python3 -B -E -s -u {{ program }}/main.py "$@"
  - id: settings
    type: file
    path: "{{ config }}/settings.json"
    notify: restart
    content: |
      {
        "command": "{{ unit }}",
        "table": "{{ table }}",
        "home": "/var/lib/{{ state }}/bans",
        "crowdsecHome": "/var/lib/{{ state }}/crowdsec",
        "feed": "{{ feed }}",
        "agentSocket": {{ service.directory | append: "/../../agent.sock" | json }},
        "ports": {{ params.ports | json }},
        "allow": {{ params.allow | json }},
        "accessLogs": {{ params.accessLogs | json }},
        "floodRate": {{ params.floodRate }},
        "floodBurst": {{ params.floodBurst }},
        "banDuration": {{ params.banDuration | json }},
        "dryRun": {{ params.dryRun }},
        "crowdsec": {{ params.crowdsec }},
        "scenarios": {{ params.scenarios | json }},
        "healthPort": {{ params.healthPort }},
        "crowdsecPort": {{ params.crowdsecPort }}
      }
  - { id: check-node, type: exec, command: ["{{ command }}", check-node] }
  - { id: nftables, type: package, name: nftables }

  # Debian's package registers with CrowdSec's central API if this file is missing or empty. It stays after a rollback.
  - id: no-central-api
    type: exec
    when: params.crowdsec
    check: [test, -s, /etc/crowdsec/online_api_credentials.yaml]
    command:
      - sh
      - -c
      - mkdir -p /etc/crowdsec && echo '# Shoal keeps the package from registering with the central API.' > "$0" && sync "$0"
      - /etc/crowdsec/online_api_credentials.yaml
  # Without this file, it makes a password with a pipe that never ends with Rust's fold. Shoal doesn't use that password.
  - id: no-local-api
    type: exec
    when: params.crowdsec
    check: [sh, -c, 'test -e "$0" || fold --version | grep -q GNU', /etc/crowdsec/local_api_credentials.yaml]
    command: [install, -m, "0600", /dev/null, /etc/crowdsec/local_api_credentials.yaml]
  # It would also start a CrowdSec of its own. One that a host already has isn't affected.
  - { id: presets, type: directory, path: /etc/systemd/system-preset, when: params.crowdsec }
  - id: preset
    type: file
    when: params.crowdsec
    path: /etc/systemd/system-preset/10-shoal-blocklist.preset
    content: |
      disable crowdsec.service
  - id: crowdsec
    type: package
    name: crowdsec
    minVersion: "1.4"
    hint: 'Set "crowdsec: false", which still bans floods but not scans, or use Debian 12, Ubuntu 24.04 or later'
    when: params.crowdsec
  - { id: check-scenarios, type: exec, command: ["{{ command }}", check-scenarios], when: params.crowdsec }

  # Always written, so that turning CrowdSec off ends its process.
  - id: crowdsec-unit
    type: file
    path: /etc/systemd/system/{{ unit }}-crowdsec.service
    notify: restart
    content: |
      [Unit]
      Description=CrowdSec of {{ service.name }} (Shoal)
      After={{ unit }}.service
      PartOf={{ unit }}.service
      StartLimitIntervalSec=0

      [Service]
      {%- if params.crowdsec %}
      User=shoal-blocklist
      StateDirectory={{ state }}/crowdsec
      StateDirectoryMode=0700
      ExecStart={{ command }} run-crowdsec
      IPAddressDeny=any
      IPAddressAllow=localhost
      Environment=GOMEMLIMIT=400MiB
      MemoryMax=512M
      Nice=10
      NoNewPrivileges=yes
      ProtectSystem=strict
      ProtectHome=yes
      PrivateTmp=yes
      # It has nothing to save.
      KillSignal=SIGKILL
      SuccessExitStatus=SIGKILL
      Restart=always
      RestartSec=2s
      {%- else %}
      ExecStart=/bin/true
      {%- endif %}

      [Install]
      WantedBy={{ unit }}.service
  # The table outlives restarts and crashes of the service, and goes when the service is stopped or removed.
  - id: table-unit
    type: file
    path: /etc/systemd/system/{{ unit }}-table.service
    content: |
      [Unit]
      Description=nftables table of {{ service.name }} (Shoal)
      StopWhenUnneeded=yes

      [Service]
      Type=oneshot
      RemainAfterExit=yes
      ExecStart=/bin/true
      ExecStop=-/usr/sbin/nft delete table inet {{ table }}
  - id: unit-file
    type: file
    path: /etc/systemd/system/{{ unit }}.service
    notify: restart
    content: |
      [Unit]
      Description=Block list {{ service.name }} (Shoal)
      Wants={{ unit }}-table.service
      After={{ unit }}-table.service nftables.service
      StartLimitIntervalSec=0

      [Service]
      # Root, for the agent's socket. The group lets CrowdSec read the requests that it gets.
      Group=shoal-blocklist
      CapabilityBoundingSet=CAP_NET_ADMIN CAP_DAC_READ_SEARCH
      StateDirectory={{ state }}/bans
      StateDirectoryMode=0700
      RuntimeDirectory={{ unit }}
      RuntimeDirectoryMode=0750
      RuntimeDirectoryPreserve=restart
      ExecStartPre=/usr/bin/touch {{ feed }}
      ExecStart={{ command }} run
      NoNewPrivileges=yes
      ProtectSystem=strict
      Restart=always
      RestartSec=500ms

      [Install]
      WantedBy=multi-user.target
  - { id: enable-crowdsec, type: unit, unit: "{{ unit }}-crowdsec.service", enabled: true }
  - { id: enable, type: unit, unit: "{{ unit }}.service", enabled: true }
  - { id: run, type: service }

process:
  unit: "{{ unit }}.service"

ports:
  - { name: health, port: "{{ params.healthPort }}", address: 127.0.0.1 }
  - { name: crowdsec, port: "{{ params.crowdsecPort }}", address: 127.0.0.1, when: params.crowdsec }

health:
  url: "{{ monitor }}/health"
  probes: ["{{ monitor }}/crowdsec"]
  deadline: 2m

charts:
  - { title: Bans, metric: blocklist_bans, unit: bans }
  - { title: Dropped packets, metric: blocklist_dropped_packets_total, unit: packets }

metrics:
  - { type: prometheus, url: "{{ monitor }}/metrics" }

logs:
  - { source: blocklist, unit: "{{ unit }}.service" }
  - { source: crowdsec, unit: "{{ unit }}-crowdsec.service", when: params.crowdsec }

reports:
  - name: bans
    description: Bans in force on each node, with dropped packets
    command: ["{{ command }}", bans, --json]
  - name: dry-run
    description: Clients that would be banned without dryRun
    command: ["{{ command }}", dry-run, --json]
