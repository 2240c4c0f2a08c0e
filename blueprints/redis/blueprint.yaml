# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: redis
version: 1.4.0
kind: key-value-store
description: Redis with replicas, failover by Sentinel, TLS and backups
checks: checks.liquid

peers:
  immutable: [hostname, listenPort, sentinelPort, healthPort, peerPort]
  certificate: certificate

parameters:
  certificate:
    type: string
    certificateFor: hostname
    examples: [{ certificate: redis }]
    description: >-
      TLS certificate of the nodes, issued by the cluster's CA for the name in hostname
  hostname:
    type: string
    pattern: "^[a-z0-9][a-z0-9.-]{0,252}$"
    expected: a host name in lower case
    default: redis.internal
    description: Host name in the service's certificate, which clients verify. It can't be changed later
  password:
    type: string
    minLength: 1
    secret: true
    examples: [a long random text]
    description: Password with which applications log in to Redis and Sentinel
  secondPassword:
    type: string
    secret: true
    default: ""
    description: >-
      Additional password that Redis and Sentinel accept. Set it while you move applications to a new password
  maxMemory:
    type: string
    pattern: "^([1-9][0-9]?%|[1-9][0-9]{0,5}(mb|gb))$"
    expected: a share of the host's memory such as 25%, or a size such as 512mb or 4gb
    default: 25%
    description: >-
      Memory limit for data, as a size or a percentage of the host's memory. At the limit, writes fail, unless settings
      has a maxmemory-policy that evicts keys
  settings:
    type: object
    propertyNames:
      pattern: "^[a-z][a-z0-9-]{0,62}$"
      expected: the name of a Redis setting, in lower case
    additionalProperties:
      type: [string, number, boolean]
      pattern: "^[^\\r\\n]*$"
      expected: a number, true, false, or one line of text
    default: {}
    examples: [{ maxmemory-policy: volatile-lru }]
    description: Additional settings for redis.conf, by name. A change restarts the servers, one at a time
  failoverAfter:
    type: string
    pattern: "^([4-9]|[1-9][0-9])s$"
    expected: 4s to 99s
    default: 5s
    description: Time for which the primary can be unresponsive before a replica replaces it
  maxLag:
    type: string
    pattern: "^(([1-9][0-9]{1,2})s|[1-9]m|[1-5][0-9]m)$"
    expected: 10s to 999s, or 1m to 59m
    default: 15s
    description: Replication lag above which a replica is unhealthy, and isn't promoted to primary
  backupDirectory:
    type: string
    pattern: "^(/[^\\r\\n]*)?$"
    expected: an absolute path
    default: ""
    description: >-
      Folder for backups, preferably on other storage. The user redis must be able to write to it. Default:
      /var/backups/redis-SERVICE
  backupEvery:
    type: string
    pattern: "^[1-9][0-9]{0,3}[mhd]$"
    expected: minutes, hours or days, such as 12h
    default: 1d
    description: Time between scheduled backups. Each node makes its own
  backupsKept:
    type: integer
    minimum: 1
    maximum: 1000
    default: 7
    description: Number of backups that each node keeps. Older ones are deleted
  #include shared/backups/restore-parameter.yaml
  listenPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 6379
    description: TCP port on which Redis accepts clients and replicas, with TLS
  sentinelPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 26379
    description: TCP port of Redis Sentinel, which manages failover and gives clients the primary's address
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
    default: 8379
    description: TCP port for health checks and metrics over HTTP (/health, /primary and /metrics)
  peerPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8380
    description: TCP port on which the service's nodes check and coordinate with each other
  #include shared/backups/off-site-parameter.yaml

variables:
  redis: "{{ service.name }}"
  unit: redis-{{ service.name }}
  command: /usr/local/sbin/redis-{{ service.name }}
  config: /etc/shoal-redis/{{ service.name }}
  program: "{{ config }}/program"
  home: /var/lib/shoal-redis/{{ service.name }}
  localBackups: /var/backups/redis-{{ service.name }}
  backups: "{{ params.backupDirectory | default: localBackups }}"
  #include shared/host/listen-variables.yaml name="host"
  monitor: http://{{ host }}:{{ params.healthPort }}

steps:
  #include shared/python/supported-step.yaml name="redis"
  - id: name
    type: exec
    check:
      [
        sh,
        -c,
        "case $0 in server | sentinel | cli | benchmark | check-aof | check-rdb) exit 1 ;; esac",
        "{{ service.name }}",
      ]
    command:
      [sh, -c, 'echo "Redis has a program named $0. Give the service another name."; exit 1', "{{ unit }}"]
  # The package creates it too, but files are checked before anything is installed.
  - { id: user, type: user, name: redis, system: true, home: /var/lib/redis }
  # Debian's package would start a server of its own. One that a host already has isn't affected.
  - { id: presets, type: directory, path: /etc/systemd/system-preset }
  - id: preset
    type: file
    path: /etc/systemd/system-preset/10-shoal-redis.preset
    content: |
      disable redis-server.service
  # In 6.0, applications could reconfigure Sentinel, which has no users. Restores need the append-only files of 7.0.
  - id: redis
    type: package
    name: redis-server
    minVersion: "7.0"
    hint: Add Redis's own apt repository, or use Debian 12, Ubuntu 24.04 or later
  - { id: library, type: package, name: python3-redis }
  - { id: stunnel, type: package, name: stunnel4 }

  - { id: home, type: directory, path: "{{ home }}", owner: redis, group: redis, mode: "0700" }
  - {
      id: backups,
      type: directory,
      path: "{{ localBackups }}",
      owner: redis,
      group: redis,
      mode: "0700",
      when: 'params.backupDirectory == ""',
    }
  - { id: config, type: directory, path: "{{ config }}" }
  - { id: program, type: directory, path: "{{ program }}" }
  #program kit_disk.py kit_disk_watch.py kit_restore.py kit_storage.py
  #program drill.py kit_drill.py kit_expiry.py kit_room.py
  #program kit_backups.py kit_command.py kit_host.py kit_http.py kit_monitor.py kit_probe.py redis_tunnel.py
  #program kit_logins.py kit_password.py peer_password.py
  #program backups.py group.py judge.py local.py main.py monitor.py node.py sentinel.py start.py
  #program switchover.py
  #helper kit_peers.py
  - { id: command, type: file, path: "{{ command }}", template: command.sh.liquid, mode: "0755" }

  - {
      id: settings,
      type: file,
      path: "{{ config }}/settings.json",
      template: settings.json.liquid,
      notify: restart,
    }
  - id: settings-conf
    type: file
    path: "{{ config }}/settings.conf"
    template: settings.conf.liquid
    owner: redis
    mode: "0600"
    # Without a port, Redis ends after it has read its settings.
    validate:
      - sh
      - -c
      - |
        [ -x /usr/bin/redis-server ] || exit 0
        output=$(/usr/bin/redis-server "$0" --port 0 2>&1)
        case $output in *"not listen anywhere"*) exit 0 ;; esac
        echo "$output" | tail -n 2 | tr '\n' ' '
        exit 1
      - "{{ staged }}"
    notify: restart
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
        "port": {{ params.listenPort }},
        "monitorPort": {{ params.healthPort }},
        "tunnelPort": {{ params.tunnelPort }},
        "healthPort": null
      }
  # The monitor applies changes of these.
  - id: crl
    type: file
    path: "{{ config }}/crl.pem"
    content: "{{ certificates[params.certificate].crl | default: '' }}"
  - id: certificate
    type: file
    path: "{{ config }}/node.pem"
    content: "{{ certificates[params.certificate].chain }}{{ certificates[params.certificate].key }}"
    owner: redis
    mode: "0600"
  - id: passwords
    type: file
    path: "{{ config }}/passwords.json"
    content: '{ "digest": "{{ digest }}", "passwords": [{{ params.password | json }}, {{ params.secondPassword | json }}] }'
    owner: redis
    mode: "0600"
  - { id: peers, type: file, path: "{{ config }}/peers.json", template: peers.json.liquid }
  - id: current
    type: file
    path: "{{ config }}/current.json"
    content: |
      {
        "maxLag": {{ params.maxLag | json }},
        "backupDirectory": {{ backups | json }},
        "backupEvery": {{ params.backupEvery | json }},
        "restore": {{ params.restore | json }},
        "hasOffSite": {% if params.offSite.url %}true{% else %}false{% endif %},
        "hadData": {{ params.offSite.hadData | default: false }},
        "backupsKept": {{ params.backupsKept }}
      }

  - id: sentinel-unit
    type: file
    path: /etc/systemd/system/{{ unit }}-sentinel.service
    notify: restart
    content: |
      [Unit]
      Description=Sentinel of {{ service.name }} (Shoal)
      Wants=network-online.target
      After=network-online.target {{ unit }}.service
      PartOf={{ unit }}.service
      StartLimitIntervalSec=0

      [Service]
      User=redis
      ExecStart={{ command }} run-sentinel
      LimitNOFILE=65535
      NoNewPrivileges=yes
      Restart=always
      RestartSec=500ms

      [Install]
      WantedBy=multi-user.target
  - id: monitor-unit
    type: file
    path: /etc/systemd/system/{{ unit }}-monitor.service
    notify: restart
    content: |
      [Unit]
      Description=Monitor of {{ service.name }} (Shoal)
      Wants=network-online.target
      After=network-online.target {{ unit }}.service
      PartOf={{ unit }}.service
      StartLimitIntervalSec=0

      [Service]
      User=redis
      ExecStart={{ command }} run-monitor
      NoNewPrivileges=yes
      Restart=always
      RestartSec=500ms

      [Install]
      WantedBy=multi-user.target
  - id: tunnel-unit
    type: file
    path: /etc/systemd/system/{{ unit }}-tunnel.service
    notify: restart
    content: |
      [Unit]
      Description=stunnel to the primary of {{ service.name }} (Shoal)
      Wants=network-online.target
      After=network-online.target {{ unit }}.service
      PartOf={{ unit }}.service
      StartLimitIntervalSec=0

      [Service]
      User=redis
      RuntimeDirectory={{ unit }}-tunnel
      ExecStart=/usr/bin/python3 -B -E -s -u {{ program }}/redis_tunnel.py
      LimitNOFILE=65535
      NoNewPrivileges=yes
      Restart=always
      RestartSec=500ms

      [Install]
      WantedBy=multi-user.target
  - id: server-unit
    type: file
    path: /etc/systemd/system/{{ unit }}-server.service
    notify: restart
    content: |
      [Unit]
      Description=Redis {{ service.name }} (Shoal)
      Wants=network-online.target
      After=network-online.target {{ unit }}.service
      PartOf={{ unit }}.service
      StartLimitIntervalSec=0

      [Service]
      User=redis
      StateDirectory=shoal-redis/{{ service.name }}
      StateDirectoryMode=0700
      ExecStart={{ command }} run-redis
      LimitNOFILE=65535
      TimeoutStopSec=120
      NoNewPrivileges=yes
      Restart=always
      RestartSec=500ms

      [Install]
      WantedBy=multi-user.target
  # It only groups the others. If it ran Redis, each crash of Redis would restart Sentinel and stunnel too.
  - id: unit-file
    type: file
    path: /etc/systemd/system/{{ unit }}.service
    notify: restart
    content: |
      [Unit]
      Description=Redis {{ service.name }} with Sentinel, stunnel and monitor (Shoal)
      Wants={{ unit }}-server.service {{ unit }}-sentinel.service {{ unit }}-monitor.service {{ unit }}-tunnel.service

      [Service]
      User=redis
      ExecStart=sleep infinity

      [Install]
      WantedBy=multi-user.target
  - { id: enable-server, type: unit, unit: "{{ unit }}-server.service", enabled: true }
  - { id: enable-sentinel, type: unit, unit: "{{ unit }}-sentinel.service", enabled: true }
  - { id: enable-monitor, type: unit, unit: "{{ unit }}-monitor.service", enabled: true }
  - { id: enable-tunnel, type: unit, unit: "{{ unit }}-tunnel.service", enabled: true }
  - { id: enable, type: unit, unit: "{{ unit }}.service", enabled: true }
  # Of the running processes, only the monitor has this module. Redis keeps serving.
  - id: restart-monitor
    type: exec
    check:
      [
        sh,
        -c,
        '[ -e "$1" ] && ! [ "$0" -nt "$1" ]',
        "{{ program }}/kit_peers.py",
        "{{ config }}/monitor-restarted",
      ]
    command:
      [
        sh,
        -c,
        'systemctl try-restart "$0" && touch "$1"',
        "{{ unit }}-monitor.service",
        "{{ config }}/monitor-restarted",
      ]

  #include shared/backups/drill-step.yaml
  #include shared/backups/off-site-steps.yaml user="'redis'" paths="none | push: backups" folders="none" volumes="none" holdsBackups="true"
  - {
      id: join,
      type: exec,
      check: ["{{ command }}", is-member],
      command: ["{{ command }}", join],
      timeout: 2m,
    }
  #include shared/backups/had-data-step.yaml
  #include shared/backups/off-site-timer-steps.yaml
  - { id: run, type: service }

process:
  unit: "{{ unit }}.service"

ports:
  - { name: redis, port: "{{ params.listenPort }}", address: "{{ listenAddress }}" }
  - { name: sentinel, port: "{{ params.sentinelPort }}", address: "{{ listenAddress }}" }
  - { name: tunnel, port: "{{ params.tunnelPort }}", address: 127.0.0.1 }
  - { name: health, port: "{{ params.healthPort }}", address: "{{ listenAddress }}" }
  - { name: peers, port: "{{ params.peerPort }}", address: "{{ listenAddress }}" }

drain:
  handOver: ["{{ command }}", hand-over]
  # After the hand-over it has no clients to wait for.
  quiet: 0s
  settle: 0s

health:
  url: "{{ monitor }}/health"
  primary: "{{ monitor }}/primary"
  probes: ["{{ monitor }}/provided/{{ files.passwords.digest }}"]
  deadline: 5m

charts:
  - { title: Replication lag, metric: redis_replication_lag_seconds, unit: seconds }
  - { title: Commands, metric: redis_commands_total, unit: commands }
  - { title: Memory, metric: redis_memory_used_bytes, unit: bytes }
  - { title: Clients, metric: redis_connected_clients, unit: clients }
  - { title: Misses, metric: redis_keyspace_misses_total, unit: lookups }
  - { title: Evictions, metric: redis_evicted_keys_total, unit: keys }

metrics:
  - { type: prometheus, url: "{{ monitor }}/metrics" }
  #include shared/backups/off-site-metrics.yaml

logs:
  - { source: redis, unit: "{{ unit }}-server.service" }
  - { source: sentinel, unit: "{{ unit }}-sentinel.service" }
  - { source: tunnel, unit: "{{ unit }}-tunnel.service" }
  - { source: monitor, unit: "{{ unit }}-monitor.service" }
  #include shared/backups/off-site-logs.yaml

reports:
  - {
      name: replication,
      description: "Each node's role, lag, Sentinel and clock",
      command: ["{{ command }}", status, --json],
      from: one,
    }
  - {
      name: backups,
      description: The backups that each node can read,
      command: ["{{ command }}", backups, --json],
    }

actions:
  - name: switchover
    description: Make a replica the primary, without losing writes
    command: ["{{ command }}", switchover]
    parameters: [{ name: to, description: "The new primary (default: a replica that is up to date)" }]
  - name: failover
    description: Promote a node after the primary is lost
    command: ["{{ command }}", failover]
    parameters: [{ name: to, description: The new primary, required: true }]
    role: admin
    confirm: Writes that only the former primary has will be lost
    previews: true
  - name: backup
    description: Make a backup now
    command: ["{{ command }}", backup]
    node: primary
    timeout: 1h
  - name: restore
    description: Replace the data on all nodes with a backup
    command: ["{{ command }}", restore]
    parameters:
      [{ name: path, description: An RDB file on the primary; see the report backups, required: true }]
    role: admin
    node: primary
    confirm: The data on all nodes will be replaced
    previews: true
    timeout: 1h
  #include shared/backups/drill-action.yaml
