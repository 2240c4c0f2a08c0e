# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: postgresql
version: 1.4.0
kind: sql-database
description: PostgreSQL with replicas, automatic failover and backups, by Patroni, etcd and pgBackRest
checks: checks.liquid

peers:
  # etcd needs a majority, so an even number survives no more losses than one node less.
  counts: [1, 3, 5, 7]
  immutable: [hostname, locale, listenPort, healthPort, patroniPort, etcdPort, etcdPeerPort]
  certificate: certificate
  voters: voters

parameters:
  certificate:
    type: string
    certificateFor: hostname
    examples: [{ certificate: postgresql }]
    description: >-
      TLS certificate of the nodes, issued by the cluster's CA for the name in hostname
  hostname:
    type: string
    pattern: "^[a-z0-9][a-z0-9.-]{0,252}$"
    expected: a host name in lower case
    default: postgresql.internal
    description: Host name in the service's certificate, which clients verify. It can't be changed later
  majorVersion:
    type: integer
    enum: [0, 15, 16, 17, 18]
    default: 0
    description: >-
      Major version of PostgreSQL to install. With 0, a new service gets its first host's default version, and keeps
      it. To upgrade existing data, run the action upgrade
  databases:
    type: object
    maxProperties: 100
    propertyNames:
      pattern: "^[a-z][a-z0-9_]{0,62}$"
      expected: a name of up to 63 characters from a-z, 0-9 and '_', starting with a letter
    additionalProperties:
      type: object
      properties:
        password:
          type: string
          minLength: 1
          secret: true
          description: Password of the database's user, who has the same name as the database
        secondPassword:
          type: string
          minLength: 1
          secret: true
          description: >-
            Password of a second user, DATABASE-2, who has the same rights. To rotate passwords without failed logins,
            alternate between the two users
        extensions:
          type: array
          maxItems: 50
          items:
            type: string
            pattern: "^((?!pg_)[a-z_][a-z0-9_]{0,62}[.])?[a-z][a-z0-9_-]{0,62}$"
            expected: an extension's name, such as pg_trgm, or SCHEMA.NAME
          description: >-
            PostgreSQL extensions to create in the database, with their dependencies. SCHEMA.NAME puts one into
            that schema. Removing one from the list doesn't drop it
        maxConnections:
          type: integer
          minimum: 0
          maximum: 10000
          description: >-
            Maximum number of simultaneous connections to this database, or 0 for no limit of its own. Removing this
            key keeps the last limit
      required: [password]
      additionalProperties: false
    default: {}
    description: >-
      Databases to create, by name. Each gets a user of the same name as its owner. Removing an entry disables that
      user's login, and keeps the data
  clients:
    type: array
    items:
      type: string
      pattern: "^(all|[0-9A-Fa-f:.]+/[0-9]{1,3})$"
      expected: all, or a network such as 10.0.0.0/8
    default: [all]
    description: Networks from which the databases' users can connect, in CIDR notation, or all. TLS is always required
  packages:
    type: array
    items: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9+._-]+$", expected: a package's name }
    uniqueItems: true
    maxItems: 100
    default: []
    examples: [[postgresql-15-postgis-3]]
    description: Additional apt packages to install on each node, for extensions that don't come with PostgreSQL
  maxConnections:
    type: integer
    minimum: 20
    maximum: 10000
    default: 200
    description: >-
      Maximum number of simultaneous connections to each server (max_connections). Values below 25 count as 25.
      Lowering it interrupts clients twice
  locale:
    type: string
    pattern: "^(C[.]UTF-8|[a-z]{2,3}(-[A-Za-z0-9]{1,8})*)$"
    expected: C.UTF-8, or a language tag such as en-US
    default: C.UTF-8
    description: >-
      Sort order of text, as a language tag such as en-US. C.UTF-8 sorts by code point. It only applies to a new
      service, and can't be changed later
  walLevel:
    type: string
    enum: [replica, logical]
    default: replica
    description: Detail of the write-ahead log (wal_level). Logical replication and change data capture need logical
  settings:
    type: object
    propertyNames:
      pattern: "^[a-z][a-z0-9_.]{0,126}$"
      expected: the name of a PostgreSQL setting, in lower case
    additionalProperties:
      type: [string, number, boolean]
      pattern: "^[^\\r\\n]*$"
      expected: a number, true, false, or one line of text
    default: {}
    examples: [{ shared_buffers: 2GB }]
    description: >-
      Additional settings for postgresql.conf, by name. The servers reload them, and only restart for those that
      PostgreSQL can't reload
  failoverAfter:
    type: string
    pattern: "^([7-9]|[1-9][0-9]|[1-2][0-9]{2})s$"
    expected: 7s to 299s
    default: 10s
    description: >-
      Time for which the primary can be unresponsive before a replica replaces it. On Debian 13, at least 20s applies
  synchronousReplica:
    type: string
    enum: [auto, other-site, any-site]
    default: auto
    description: >-
      Location of the replica that confirms each write. With other-site, writes survive the loss of the primary's
      location, and take a round trip longer. auto means other-site, or any-site for a service created before 1.3.0
  voters:
    type: array
    items: { type: string, minLength: 1 }
    uniqueItems: true
    maxItems: 3
    default: []
    description: >-
      Nodes of the service that only vote in the election of the primary, and hold no data. They must be fewer than
      half of its nodes
  maxLag:
    type: string
    pattern: "^(([1-9][0-9]{1,2})s|[1-9]m|[1-5][0-9]m)$"
    expected: 10s to 999s, or 1m to 59m
    default: 30s
    description: Replication lag above which a replica is unhealthy
  #include fragments/backup-parameters.yaml
  listenPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 5432
    description: TCP port on which PostgreSQL accepts clients and replicas
  healthPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8009
    description: TCP port for health checks and metrics over HTTP (/health, /primary and /metrics)
  patroniPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8008
    description: TCP port of the API of Patroni, which manages failover. Only the service's nodes use it
  etcdPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 2479
    description: Client port (TCP) of the service's own etcd, in which the nodes elect the primary
  etcdPeerPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 2480
    description: TCP port on which the members of the service's own etcd replicate

variables:
  unit: postgresql-{{ service.name }}
  command: /usr/local/sbin/postgresql-{{ service.name }}
  config: /etc/shoal-postgresql/{{ service.name }}
  program: "{{ config }}/program"
  home: /var/lib/postgresql/shoal-{{ service.name }}
  localRepository: /var/backups/shoal-postgresql/{{ service.name }}
  host: "{% if node.address contains ':' %}[{{ node.address }}]{% else %}{{ node.address }}{% endif %}"
  listenAddress: "{{ node.listenAddress }}"
  listenHost: "{% if listenAddress contains ':' %}[{{ listenAddress }}]{% else %}{{ listenAddress }}{% endif %}"
  monitor: http://{{ listenHost }}:{{ params.healthPort }}
  backslash: \
  twoBackslashes: \\

steps:
  #include shared/python/supported-step.yaml name="postgresql"
  #include fragments/package-steps.yaml

  - { id: home, type: directory, path: "{{ home }}", owner: postgres, group: postgres, mode: "0700" }
  - { id: config, type: directory, path: "{{ config }}" }
  - { id: program, type: directory, path: "{{ program }}" }
  #program revocation.py ledger.py provision.py extensions.py logins.py fence.py patroni_hooks.py placement.py
  #program judge.py host.py api.py database.py backups.py first_data.py membership.py switchover.py
  #program end_of_life.py
  #program backup_job.py backup_rules.py backup_room.py local_repository.py contents.py kit_storage.py copy_place.py
  #program sql_script.py dump_formats.py dump_loader.py private_server.py restore_database.py dumps.py
  #program upgrade_rules.py upgrade_data.py upgrade_checks.py upgrade_job.py upgrade.py
  #program lineage.py diverged.py generations.py force_quorum.py
  #program kit_disk.py stalls.py watchdog.py tcp_table.py lost_clients.py
  #program sizing.py wal_retention.py scram.py passwords.py lower_limit.py
  #program postmaster.py reverts.py etcd_process.py monitor.py serve.py start.py commands.py main.py
  #helper peer_name.py copy_units.py copy_server.py copy_fetch.py
  - { id: command, type: file, path: "{{ command }}", template: command.sh.liquid, mode: "0755" }
  - id: rewind
    type: file
    path: "{{ config }}/pg_rewind"
    mode: "0755"
    content: |
      #!/bin/sh
      [ "$1" = --help ] || {{ command }} may-rewind || exit
      exec "$(dirname "$(readlink {{ home }}/bin/postgres)")/pg_rewind" "$@"

  - id: certificate
    type: file
    path: "{{ config }}/node.pem"
    content: "{{ certificates[params.certificate].chain }}{{ certificates[params.certificate].key }}"
    owner: postgres
    mode: "0600"
    notify: reload
  - {
      id: authority,
      type: file,
      path: "{{ config }}/ca.pem",
      content: "{{ certificates[params.certificate].ca }}",
      notify: restart,
    }
  - id: crl
    type: file
    path: "{{ config }}/crl.pem"
    content: "{{ certificates[params.certificate].crl | default: '' }}"
    notify: reload
  - id: postgresql-conf
    type: file
    path: "{{ config }}/postgresql.conf"
    template: postgresql.conf.liquid
    owner: postgres
    mode: "0600"
    validate:
      - sh
      - -c
      - |
        version=$(cat "$1/data/PG_VERSION" 2> /dev/null || echo "$2")
        server=$(ls -v /usr/lib/postgresql/$version/bin/postgres 2> /dev/null | tail -n 1)
        [ -z "$server" ] || "$server" -C port -D / -c config_file="$0" > /dev/null
      - "{{ staged }}"
      - "{{ home }}"
      - "{% if params.majorVersion == 0 %}*{% else %}{{ params.majorVersion }}{% endif %}"
    notify: reload
  - id: restart-settings
    type: file
    path: "{{ config }}/restart-settings"
    template: restart-settings.liquid
    mode: "0600"
    notify: restart
  - {
      id: patroni-yaml,
      type: file,
      path: "{{ config }}/patroni.yaml",
      template: patroni.yaml.liquid,
      notify: reload,
    }
  - id: stunnel-conf
    type: file
    path: "{{ config }}/stunnel.conf"
    notify: reload
    content: |
      foreground = yes
      pid =
      syslog = no
      debug = warning

      [etcd]
      accept = {{ listenAddress }}:{{ params.etcdPort }}
      connect = {{ home }}/etcd.sock:0
      cert = {{ config }}/node.pem
      CAfile = {{ config }}/ca.pem
      {% if certificates[params.certificate].crl %}CRLfile = {{ config }}/crl.pem{% endif %}
      verifyChain = yes
      checkHost = {{ certificates[params.certificate].peerName | default: params.hostname }}
  - {
      id: settings,
      type: file,
      path: "{{ config }}/settings.json",
      template: settings.json.liquid,
      notify: restart,
    }
  # These are read each time that they are needed.
  - id: current
    type: file
    path: "{{ config }}/current.json"
    template: current.json.liquid
    validate:
      - sh
      - -c
      - |
        version=$(cat "$0/data/PG_VERSION" 2> /dev/null) || exit 0
        case $1 in 0 | "$version") exit 0 ;; esac
        echo "majorVersion is $1, but the data is from PostgreSQL $version. Only the action upgrade changes that. Set majorVersion: $version"
        exit 1
      - "{{ home }}"
      - "{{ params.majorVersion }}"
  - id: databases
    type: file
    path: "{{ config }}/databases.json"
    content: '{ "digest": "{{ digest }}", "databases": {{ params.databases | json }} }'
    owner: postgres
    mode: "0600"
  #include fragments/backup-steps.yaml

  #include fragments/unit-steps.yaml

  - id: lost-data
    type: exec
    check: ["{{ command }}", is-intact]
    command:
      - sh
      - -ec
      - '"$0" require-restore; systemctl stop "$1" "$1-etcd" "$1-monitor"; "$0" start-over'
      - "{{ command }}"
      - "{{ unit }}"
    timeout: 5m
  - id: members
    type: exec
    check: ["{{ command }}", is-tidy]
    command: ["{{ command }}", tidy]
  - id: data
    type: exec
    check: ["{{ command }}", is-member]
    command: ["{{ command }}", prepare]
    undo: ["{{ command }}", leave]
    timeout: 24h
  #include shared/backups/had-data-step.yaml
  - id: provision
    type: exec
    check: [grep, -qsF, '"databases": "{{ files.databases.digest }}"', "{{ home }}/state.json"]
    command: ["{{ command }}", request-databases]
    undo: ["{{ command }}", cancel-databases]
  - id: connection-limit
    type: exec
    check: ["{{ command }}", has-limit]
    command: ["{{ command }}", lower-limit]
    timeout: 5m
  # In the background, because it waits for as long as the majority depends on this node.
  - id: peer-name
    type: exec
    check:
      [
        sh,
        -c,
        'systemctl is-active -q "$1_etcd-restart" || "$0" has-peer-name',
        "{{ command }}",
        "{{ unit }}",
      ]
    command:
      - systemd-run
      - --collect
      - --unit={{ unit }}_etcd-restart
      - sh
      - -c
      - "! {{ command }} await-etcd-turn || systemctl try-restart {{ unit }}-etcd.service"
  - { id: run, type: service, validate: ["{{ command }}", load] }

process:
  unit: "{{ unit }}.service"

ports:
  - { name: postgresql, port: "{{ params.listenPort }}", address: "{{ listenAddress }}" }
  - { name: health, port: "{{ params.healthPort }}", address: "{{ listenAddress }}" }
  - { name: patroni, port: "{{ params.patroniPort }}", address: "{{ listenAddress }}" }
  - { name: etcd, port: "{{ params.etcdPort }}", address: "{{ listenAddress }}" }
  - { name: etcd-peers, port: "{{ params.etcdPeerPort }}", address: "{{ listenAddress }}" }

drain:
  handOver: ["{{ command }}", hand-over]
  # After the hand-over it has no clients to wait for.
  quiet: 0s
  settle: 0s

health:
  url: "{{ monitor }}/health"
  primary: "{{ monitor }}/primary"
  probes: ["{{ monitor }}/provided/{{ files.databases.digest }}"]
  interval: 2s
  healthyFor: 2s
  deadline: 2m

charts:
  - { title: Replication lag, metric: postgresql_replication_lag_seconds, unit: seconds }
  - { title: Connections, metric: postgresql_connections, unit: connections }
  - { title: Commits, metric: postgresql_commits_total, unit: commits }
  - { title: Streaming replicas, metric: postgresql_streaming_replicas, unit: replicas }

metrics:
  - { type: prometheus, url: "{{ monitor }}/metrics" }

logs:
  - { source: postgresql, file: "/var/log/postgresql/{{ service.name }}_*.log", bounded: true }
  - { source: patroni, unit: "{{ unit }}.service" }
  - { source: etcd, unit: "{{ unit }}-etcd.service" }
  - { source: monitor, unit: "{{ unit }}-monitor.service" }

actions:
  - name: status
    description: Compare each node's data with the primary's
    command: ["{{ command }}", status]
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
  #include fragments/backup-actions.yaml
  #include fragments/dump-actions.yaml
  #include fragments/upgrade-actions.yaml
  - name: disable-login
    description: Disable the login of a removed database's users
    command: ["{{ command }}", disable-login]
    parameters: [{ name: database, description: The removed database, required: true }]
    node: primary
  - name: rebuild
    description: Replace a replica's data with a new copy
    command: ["{{ command }}", rebuild]
    role: admin
    node: named
    confirm: This node's data will be deleted
