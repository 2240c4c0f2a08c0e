# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: keepalived
version: 1.4.0
kind: floating-address
description: Floating IP addresses for two or more load balancers, which move when one fails, is drained or restarts
checks: checks.liquid

parameters:
  addresses:
    type: array
    minItems: 1
    maxItems: 32
    uniqueItems: true
    items:
      type: string
      pattern: "^((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}|[0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7})$"
      expected: an IP address without a prefix length, such as 192.0.2.10
    examples: [[192.0.2.10]]
    description: Floating IPv4 or IPv6 addresses, which no other host may use. One node at a time holds all of them
  service:
    type: string
    pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$"
    expected: a service's name
    examples: [edge]
    description: >-
      Name of the load balancer (haproxy or nginx-lb) that serves the addresses. It must run on the same nodes
  adminPort:
    type: integer
    minimum: 1
    maximum: 65535
    default: 9180
    description: TCP port where the load balancer's health is checked. It must equal the load balancer's adminPort
  interface:
    type: string
    pattern: "^[A-Za-z0-9_.-]{0,15}$"
    expected: an interface's name, such as eth0
    default: ""
    description: >-
      Network interface to add the addresses to. If empty, Shoal uses the interface of each address's network
  advertMs:
    type: integer
    minimum: 100
    maximum: 10000
    multipleOf: 10
    default: 250
    description: Milliseconds between VRRP advertisements. Another node takes over after it has missed three
  drainSeconds:
    type: integer
    minimum: 2
    maximum: 40
    default: 20
    description: Seconds that open connections may continue on the previous node after a planned move of the addresses
  routerId:
    type: integer
    minimum: 1
    maximum: 255
    default: 112
    description: VRRP router id. It must differ from that of any other VRRP instance on these nodes
  peerPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8112
    description: TCP port at which the nodes ask each other for their state
  healthPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8113
    description: TCP port of /health and /metrics on 127.0.0.1

variables:
  listenAddress: "{{ node.listenAddress }}"
  unit: keepalived-{{ service.name }}
  config: /etc/shoal-keepalived/{{ service.name }}
  program: "{{ config }}/program"
  monitor: http://127.0.0.1:{{ params.healthPort }}

steps:
  #include shared/python/supported-step.yaml name="keepalived"
  - { id: iproute, type: package, name: iproute2 }
  - id: no-nat
    type: file
    path: "{{ service.directory }}/no-nat"
    content: |
      This host is behind NAT: other nodes know it as {{ node.address }}. Floating addresses (VRRP) don't work through NAT. Use your provider's load balancer, or the blueprint dns-failover.
    validate: [sh, -c, 'cat "$0"; exit 1', "{{ staged }}"]
    when: listenAddress != node.address
  - { id: nftables, type: package, name: nftables }
  # Debian's own unit doesn't start without /etc/keepalived/keepalived.conf.
  - { id: keepalived, type: package, name: keepalived, minVersion: "2.1" }
  - { id: config, type: directory, path: "{{ config }}" }
  - { id: program, type: directory, path: "{{ program }}" }
  #program kit_command.py kit_host.py kit_http.py kit_monitor.py kit_peers.py judge.py main.py monitor.py
  #program network.py senses.py vrrp.py
  - { id: peers, type: file, path: "{{ config }}/peers.json", template: peers.json.liquid }
  - id: settings
    type: file
    path: "{{ config }}/settings.json"
    notify: restart
    content: |
      {
        "node": {{ node.name | json }},
        "address": {{ node.address | json }},
        "addresses": {{ params.addresses | json }},
        "service": {{ params.service | json }},
        "adminPort": {{ params.adminPort }},
        "interface": {{ params.interface | json }},
        "advertMs": {{ params.advertMs }},
        "drainSeconds": {{ params.drainSeconds }},
        "routerId": {{ params.routerId }},
        "peerPort": {{ params.peerPort }},
        "healthPort": {{ params.healthPort }}
      }
  - id: unit-file
    type: file
    path: /etc/systemd/system/{{ unit }}.service
    notify: restart
    content: |
      [Unit]
      Description=Floating addresses of {{ params.service }} (Shoal)
      Wants=network-online.target
      # At shutdown, the addresses leave before the balancer stops.
      After=network-online.target haproxy.service nginx.service
      StartLimitIntervalSec=0

      [Service]
      RuntimeDirectory={{ unit }}
      StateDirectory={{ unit }}
      ExecStart=/usr/bin/python3 -B -E -s -u {{ program }}/main.py monitor
      ExecStopPost=-/usr/bin/python3 -B -E -s -u {{ program }}/main.py release
      CapabilityBoundingSet=CAP_NET_ADMIN CAP_NET_RAW CAP_SYS_NICE
      NoNewPrivileges=yes
      ProtectSystem=full
      ProtectHome=yes
      Nice=-10
      CPUWeight=1000
      Restart=always
      RestartSec=500ms
      TimeoutStopSec=5s

      [Install]
      WantedBy=multi-user.target
  - { id: enable, type: unit, unit: "{{ unit }}.service", enabled: true }
  - { id: run, type: service, validate: [/usr/bin/python3, -BEsu, "{{ program }}/main.py", check] }

process:
  unit: "{{ unit }}.service"

peers: {}

ports:
  - { name: peers, port: "{{ params.peerPort }}", address: "{{ listenAddress }}" }
  - { name: health, port: "{{ params.healthPort }}", address: 127.0.0.1 }

health:
  url: "{{ monitor }}/health"

drain:
  handOver: [/usr/bin/python3, -BEsu, "{{ program }}/main.py", hand-over]
  guards: "{{ params.service }}"

addresses: |
  {% for address in params.addresses %}{{ address }}
  {% endfor %}

charts:
  - { title: Takeovers, metric: keepalived_takeovers_total, unit: takeovers }
  - { title: Peers that answer, metric: keepalived_peers_answering, unit: nodes }

metrics:
  - { type: prometheus, url: "{{ monitor }}/metrics" }

logs:
  - { source: keepalived, unit: "{{ unit }}.service" }

reports:
  - name: addresses
    description: Which node holds the addresses
    command: [/usr/bin/python3, -BEsu, "{{ program }}/main.py", status, --json]
