# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: redis-client
version: 1.2.0
description: A local port that leads to the primary of a redis service, and files with its Sentinels and CA
checks: checks.liquid

parameters:
  service:
    type: string
    pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$"
    expected: a service's name
    examples: [cache]
    description: Name of the Redis service to connect to. It must have the blueprint redis
  certificate:
    type: string
    examples: [{ certificate: redis-client }]
    description: >-
      Any certificate from the cluster's CA, except the Redis service's own. Only its CA is used, to verify the Redis
      servers
  hostname:
    type: string
    pattern: "^[a-z0-9][a-z0-9.-]{0,252}$"
    expected: a host name in lower case
    default: redis.internal
    description: Host name to verify in the Redis servers' certificate. Must equal the Redis service's hostname
  tunnelPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 16379
    description: >-
      TCP port on 127.0.0.1 that forwards to the current Redis primary. Applications connect to it without TLS
  healthPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8381
    description: TCP port on 127.0.0.1 for the tunnel's health check and metrics (/health and /metrics)
  redisPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 6379
    description: TCP port of the Redis servers. Must equal the Redis service's listenPort
  sentinelPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 26379
    description: TCP port of the Sentinels. Must equal the Redis service's sentinelPort
  redisHealthPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8379
    description: TCP port of the Redis servers' health checks. Must equal the Redis service's healthPort

variables:
  redis: "{{ params.service }}"
  unit: redis-client-{{ service.name }}
  config: /etc/shoal-redis-client/{{ service.name }}
  program: "{{ config }}/program"
  monitor: http://127.0.0.1:{{ params.healthPort }}

steps:
  # A file, because a plan on the nodes runs its validation.
  - id: supported
    type: file
    path: "{{ service.directory }}/requirements"
    content: "The blueprint redis-client needs systemd, apt, and Python 3.10 or later.\n"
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
  - { id: stunnel, type: package, name: stunnel4 }
  - { id: user, type: user, name: redis-client, system: true }
  - { id: config, type: directory, path: "{{ config }}" }
  - { id: program, type: directory, path: "{{ program }}" }
  - { id: kit-host-py, type: file, path: "{{ program }}/kit_host.py", template: kit_host.py, notify: restart }
  - { id: kit-http-py, type: file, path: "{{ program }}/kit_http.py", template: kit_http.py, notify: restart }
  - { id: kit-monitor-py, type: file, path: "{{ program }}/kit_monitor.py", template: kit_monitor.py, notify: restart }
  - { id: kit-probe-py, type: file, path: "{{ program }}/kit_probe.py", template: kit_probe.py, notify: restart }
  - { id: redis-tunnel-py, type: file, path: "{{ program }}/redis_tunnel.py", template: redis_tunnel.py, notify: restart }
  - {
      id: authority,
      type: file,
      path: "{{ config }}/ca.pem",
      content: "{{ certificates[params.certificate].ca }}",
      notify: restart,
    }
  - { id: sentinels, type: file, path: "{{ config }}/sentinels", template: redis_sentinels.liquid }
  - id: tunnel-settings
    type: file
    path: "{{ config }}/tunnel.json"
    notify: restart
    content: |
      {
        "service": {{ redis | json }},
        "hostname": {{ params.hostname | json }},
        "port": {{ params.redisPort }},
        "monitorPort": {{ params.redisHealthPort }},
        "tunnelPort": {{ params.tunnelPort }},
        "healthPort": {{ params.healthPort }}
      }
  - id: unit-file
    type: file
    path: /etc/systemd/system/{{ unit }}.service
    notify: restart
    content: |
      [Unit]
      Description=stunnel to the primary of {{ redis }} (Shoal)
      Wants=network-online.target
      After=network-online.target
      StartLimitIntervalSec=0

      [Service]
      User=redis-client
      RuntimeDirectory={{ unit }}
      ExecStart=/usr/bin/python3 -B -E -s -u {{ program }}/redis_tunnel.py
      LimitNOFILE=65535
      NoNewPrivileges=yes
      Restart=always
      RestartSec=500ms

      [Install]
      WantedBy=multi-user.target
  - { id: enable, type: unit, unit: "{{ unit }}.service", enabled: true }
  - { id: run, type: service }

process:
  unit: "{{ unit }}.service"

ports:
  - { name: tunnel, port: "{{ params.tunnelPort }}", address: 127.0.0.1 }
  - { name: health, port: "{{ params.healthPort }}", address: 127.0.0.1 }

health:
  url: "{{ monitor }}/health"

metrics:
  - { type: prometheus, url: "{{ monitor }}/metrics" }

logs:
  - { source: tunnel, unit: "{{ unit }}.service" }
