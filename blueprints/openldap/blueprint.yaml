# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: openldap
version: 1.4.0
kind: directory-server
description: OpenLDAP servers that all take writes and replicate with each other, with TLS and backups
checks: checks.liquid

peers: { quorum: half, certificate: certificate }

parameters:
  certificate:
    type: string
    certificateFor: hostname
    examples: [{ certificate: openldap }]
    description: >-
      TLS certificate of the nodes, issued by the cluster's CA for the name in hostname
  hostname:
    type: string
    pattern: "^[a-z0-9][a-z0-9.-]{0,252}$"
    expected: a host name in lower case
    default: openldap.internal
    description: Host name in the service's certificate, which clients can verify
  suffix:
    type: string
    pattern: "^(dc|o|ou)=[A-Za-z0-9._-]+( [A-Za-z0-9._-]+)*(,(dc|o|ou|c|l|st)=[A-Za-z0-9._-]+( [A-Za-z0-9._-]+)*)*$"
    expected: a name such as dc=example,dc=org or o=gluu, without spaces after commas
    examples: ["dc=example,dc=org"]
    description: DN of the directory's top entry (the base DN). It can't be changed later
  adminPassword:
    type: string
    pattern: "^[^\\r\\n]+$"
    expected: one line of text
    secret: true
    examples: [example]
    description: Password of the directory's administrator, cn=admin,SUFFIX
  readerPassword:
    type: string
    pattern: "^[^\\r\\n]*$"
    expected: one line of text
    secret: true
    default: ""
    description: >-
      Password of cn=reader, an account with which applications read the directory. If empty, the account doesn't exist
  secondReaderPassword:
    type: string
    pattern: "^[^\\r\\n]*$"
    expected: one line of text
    secret: true
    default: ""
    description: Additional password of cn=reader. Set it while you move applications to a new password
  writerPassword:
    type: string
    pattern: "^[^\\r\\n]*$"
    expected: one line of text
    secret: true
    default: ""
    description: >-
      Password of cn=writer, an account that adds and changes people, but deletes none. Shoal fills this in for a Keycloak
      that uses the directory. If empty, the account doesn't exist
  replication:
    type: boolean
    default: true
    description: >-
      Whether a server replicates with the others. Set it to false under perNode to freeze one server's data. That
      server then refuses clients
  standardSchemas:
    type: array
    items: { enum: [collective, corba, cosine, duaconf, dyngroup, inetorgperson, java, misc, nis, openldap] }
    uniqueItems: true
    default: [cosine, nis, inetorgperson]
    description: Schemas that come with OpenLDAP, to load in this order. The schema core is always loaded first
  schemas:
    type: object
    propertyNames:
      pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"
      expected: a name from letters, digits, '.', '_' and '-'
    additionalProperties: { type: string, minLength: 1 }
    default: {}
    description: Custom schemas, each the text of a .schema or .ldif file. They load in the order of their names
  memberOf:
    type: boolean
    default: false
    description: >-
      Compute each entry's attribute memberOf from the groups (groupOfNames and groupOfUniqueNames) that list it
  passwordPolicy:
    type: object
    properties:
      minLength:
        type: integer
        minimum: 1
        maximum: 1000
        description: Minimum length of a new password, in bytes
      history:
        type: integer
        minimum: 1
        maximum: 100
        description: Number of previous passwords that a user can't use again
      maxFailures:
        type: integer
        minimum: 1
        maximum: 1000
        description: Number of consecutive wrong passwords after which a user is locked out
      lockFor:
        type: string
        pattern: "^[1-9][0-9]{0,3}[smhd]$"
        expected: a time such as 30s or 1h
        description: >-
          Duration of a lockout, and the time for which a wrong password counts toward maxFailures. Default: 15m
      maxAge:
        type: string
        pattern: "^[1-9][0-9]{0,3}d$"
        expected: days, such as 365d
        description: Time from a password's last change until it expires
    additionalProperties: false
    default: {}
    examples: [{ minLength: 12, maxFailures: 10 }]
    description: Rules for users' passwords and lockouts
  indexes:
    type: object
    propertyNames: { pattern: "^[A-Za-z][A-Za-z0-9-]*$", expected: an attribute's name }
    additionalProperties:
      type: string
      pattern: "^(eq|pres|sub|approx)(,(eq|pres|sub|approx))*$"
      expected: eq, pres, sub or approx, or several such as "eq,sub"
    default: { cn: "eq,sub", sn: "eq,sub", mail: "eq,sub", uid: eq, member: eq }
    description: >-
      Search indexes, as index types by attribute. Your value replaces the default. objectClass, entryCSN and entryUUID
      are always indexed
  access:
    type: array
    minItems: 1
    items: { type: string, pattern: "^to\\s", expected: a rule such as "to * by users read" }
    default:
      - to attrs=userPassword by self =xw by anonymous auth by * none
      - to * by users read by * none
    description: >-
      Access rules in the syntax of slapd.access(5). Your list replaces the default. The administrator always has full
      access
  sizeLimit:
    type: integer
    minimum: 1
    default: 500
    description: Maximum number of entries in a search result, or in one page of a paged search
  maxGigabytes:
    type: integer
    minimum: 1
    maximum: 10000
    default: 16
    description: Maximum size of each server's database, in GiB
  cleaner:
    type: object
    properties:
      attribute:
        type: string
        pattern: "^[A-Za-z][A-Za-z0-9-]*$"
        expected: an attribute's name
        description: Attribute that holds the time at which an entry expires
      filter:
        type: string
        pattern: "^\\(.+\\)$"
        expected: an LDAP filter such as (del=TRUE)
        description: LDAP filter that an expired entry must also match to be deleted
      every:
        type: string
        pattern: "^[1-9][0-9]{0,3}[smhd]$"
        expected: a time such as 30s or 1h
        description: "Time between searches for expired entries. Default: 1m"
    additionalProperties: false
    default: {}
    examples: [{ attribute: exp, filter: (del=TRUE) }]
    description: Job that regularly deletes expired entries. If empty, no entries are deleted
  maxLag:
    type: string
    pattern: "^(([1-9][0-9]{1,2})s|[1-9]m|[1-5][0-9]m)$"
    expected: 10s to 999s, or 1m to 59m
    default: 20s
    description: Replication lag above which a server is unhealthy
  compareEvery:
    type: string
    pattern: "^[1-9][0-9]{0,3}[mhd]$"
    expected: minutes, hours or days, such as 6h
    default: 1h
    description: Time between automatic checks that all servers have the same entries
  backupDirectory:
    type: string
    pattern: "^(/[A-Za-z0-9._/-]+)?$"
    expected: an absolute path
    default: ""
    description: "Existing folder for backups, preferably on other storage. Default: /var/backups/openldap-SERVICE"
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
    minimum: 1
    maximum: 65535
    default: 389
    description: TCP port for LDAP clients that use StartTLS
  tlsPort:
    type: integer
    minimum: 1
    maximum: 65535
    default: 636
    description: TCP port for LDAP clients that use TLS from the start (ldaps)
  healthPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8389
    description: TCP port for health checks and metrics over HTTP (/health, /ready and /metrics)
  peerPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8390
    description: TCP port on which the service's nodes check and coordinate with each other
  replicationPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8391
    description: TCP port on which the servers replicate with each other
  #include shared/backups/off-site-parameter.yaml

variables:
  unit: openldap-{{ service.name }}
  command: /usr/local/sbin/openldap-{{ service.name }}
  config: /etc/shoal-openldap/{{ service.name }}
  program: "{{ config }}/program"
  home: /var/lib/shoal-openldap/{{ service.name }}
  backups: "{% if params.backupDirectory == '' %}/var/backups/{{ unit }}{% else %}{{ params.backupDirectory }}{% endif %}"
  #include shared/host/listen-variables.yaml name="host"
  monitor: http://{{ host }}:{{ params.healthPort }}
  sandbox: |-
    User=openldap
    RuntimeDirectory={{ unit }}
    RuntimeDirectoryMode=0700
    RuntimeDirectoryPreserve=yes
    NoNewPrivileges=yes
    ProtectSystem=full

steps:
  #include shared/python/supported-step.yaml name="openldap"
  - { id: user, type: user, name: openldap, system: true, home: /var/lib/ldap }
  # Debian's package would start a server of its own. One that a host already has isn't affected.
  - id: no-packaged-server
    type: exec
    check: [sh, -c, "test -x /usr/sbin/slapd || test -e /etc/ldap/noslapd"]
    command: [install, -D, -m, "0644", /dev/null, /etc/ldap/noslapd]
    undo: [rm, -f, /etc/ldap/noslapd]
  # Debian 13's unit ignores that file.
  - id: no-packaged-unit
    type: dropin
    unit: slapd.service
    name: shoal
    content: |
      [Unit]
      ConditionPathExists=!/etc/ldap/noslapd
    notify: nothing
  - { id: slapd, type: package, name: slapd, minVersion: "2.5" }
  - { id: clients, type: package, name: ldap-utils }
  - { id: library, type: package, name: python3-ldap }

  - { id: homes, type: directory, path: /var/lib/shoal-openldap }
  - { id: home, type: directory, path: "{{ home }}", owner: openldap, group: openldap, mode: "0700" }
  - { id: backups, type: directory, path: "{{ backups }}", mode: "0700", when: params.backupDirectory == '' }
  - { id: config, type: directory, path: "{{ config }}" }
  - { id: program, type: directory, path: "{{ program }}" }
  #program kit_disk.py kit_disk_watch.py kit_restore.py kit_storage.py
  #program drill.py kit_drill.py kit_expiry.py kit_room.py
  #program kit_logins.py kit_password.py reader.py
  #program agreements.py cleaner.py commands.py compare.py conflicts.py contacts.py directory.py
  #program first_data.py foreign.py importing.py judge.py kit_backups.py kit_command.py kit_host.py
  #program kit_http.py kit_monitor.py kit_peers.py ldif_text.py main.py monitor.py node.py server.py
  #program kit_probe.py slapd_conf.py tools.py

  # Ubuntu confines slapd to the folders of the packaged server.
  - id: apparmor-rules
    type: file
    path: "{{ config }}/apparmor.rules"
    content: |
      include <abstractions/openssl>
      {{ config }}/*.pem r,
      {{ home }}/ r,
      {{ home }}/** rwk,
      {{ home }}.drill/copy/ r,
      {{ home }}.drill/copy/** rwk,
      /run/{{ unit }}/ldapi rw,
  - { id: apparmor-script, type: file, path: "{{ config }}/apparmor.sh", template: apparmor.sh.liquid }
  - id: apparmor
    type: exec
    check: [sh, "{{ config }}/apparmor.sh", check]
    command: [sh, "{{ config }}/apparmor.sh", load]
    undo: [rm, -f, "{{ config }}/apparmor.rules.loaded"]

  - id: crl
    type: file
    path: "{{ config }}/crl.pem"
    content: "{{ certificates[params.certificate].crl | default: '' }}"
  - id: certificate
    type: file
    path: "{{ config }}/node.pem"
    content: "{{ certificates[params.certificate].chain }}{{ certificates[params.certificate].key }}"
    owner: openldap
    mode: "0600"
  - id: authority
    type: file
    path: "{{ config }}/ca.pem"
    content: "{{ certificates[params.certificate].ca }}"
    notify: restart
  - id: settings
    type: file
    path: "{{ config }}/settings.json"
    template: settings.json.liquid
    notify: restart
  # On a new node, the step data checks it.
  - id: definition
    type: file
    path: "{{ config }}/definition.json"
    template: definition.json.liquid
    validate: [sh, -c, 'test ! -x "$0" || "$0" check-definition < "$1"', "{{ command }}", "{{ staged }}"]
    notify: restart
    timeout: 1h
  - id: reader
    type: file
    path: "{{ config }}/reader.json"
    content: "{% if params.readerPassword == '' %}false{% else %}true{% endif %}"
    owner: openldap
    mode: "0600"
    notify: restart
  - id: writer
    type: file
    path: "{{ config }}/writer.json"
    content: "{{ params.writerPassword | json }}"
    owner: openldap
    mode: "0600"
    notify: restart
  # The monitor applies these, and the certificate, without a restart.
  - { id: peers, type: file, path: "{{ config }}/peers.json", template: peers.json.liquid }
  - { id: running, type: file, path: "{{ config }}/running.json", template: running.json.liquid }
  - { id: jobs, type: file, path: "{{ config }}/jobs.json", template: jobs.json.liquid }
  - id: admin
    type: file
    path: "{{ config }}/admin.json"
    content: '{ "digest": "{{ digest }}", "password": {{ params.adminPassword | json }}, "readers": [{{ params.readerPassword | json }}, {{ params.secondReaderPassword | json }}] }'
    owner: openldap
    mode: "0600"
  - { id: command, type: file, path: "{{ command }}", template: command.sh.liquid, mode: "0755" }

  - id: monitor-unit
    type: file
    path: /etc/systemd/system/{{ unit }}-monitor.service
    notify: restart
    content: |
      [Unit]
      Description=Monitor of the directory {{ service.name }} (Shoal)
      Wants=network-online.target
      After=network-online.target
      PartOf={{ unit }}.service
      StartLimitIntervalSec=0

      [Service]
      {{ sandbox }}
      ExecStart={{ command }} run-monitor
      Restart=always
      RestartSec=1

      [Install]
      WantedBy=multi-user.target
  - id: backup-unit
    type: file
    path: /etc/systemd/system/{{ unit }}-backup.service
    content: |
      [Unit]
      Description=Backup of the directory {{ service.name }}, if one is due (Shoal)

      [Service]
      Type=oneshot
      ExecStart=-{{ command }} backup-if-due
      Nice=10
      CPUWeight=10
      LogLevelMax=notice
      SyslogLevel=notice
  - id: backup-timer
    type: file
    path: /etc/systemd/system/{{ unit }}-backup.timer
    content: |
      [Unit]
      Description=Backups of the directory {{ service.name }} (Shoal)
      PartOf={{ unit }}.service

      [Timer]
      OnActiveSec=1min
      OnUnitInactiveSec=1min
  - id: unit-file
    type: file
    path: /etc/systemd/system/{{ unit }}.service
    notify: restart
    content: |
      [Unit]
      Description=Directory {{ service.name }}: OpenLDAP (Shoal)
      Wants={{ unit }}-monitor.service {{ unit }}-backup.timer
      After={{ unit }}-monitor.service
      StartLimitIntervalSec=0

      [Service]
      {{ sandbox }}
      AmbientCapabilities=CAP_NET_BIND_SERVICE
      LimitNOFILE=16384
      ExecStart={{ command }} run-server
      ExecStopPost={{ command }} after-stop
      TimeoutStopSec=45
      Restart=always
      RestartSec=2

      [Install]
      WantedBy=multi-user.target

  #include shared/backups/drill-step.yaml
  #include shared/backups/off-site-steps.yaml user="''" paths="none | push: backups" folders="none" volumes="none" holdsBackups="true"
  - id: data
    type: exec
    check: ["{{ command }}", has-data]
    command: ["{{ command }}", prepare]
    timeout: 24h
  #include shared/backups/had-data-step.yaml
  - { id: enable-monitor, type: unit, unit: "{{ unit }}-monitor.service", enabled: true }
  - { id: enable, type: unit, unit: "{{ unit }}.service", enabled: true }
  #include shared/backups/off-site-timer-steps.yaml
  - { id: run, type: service }

process:
  unit: "{{ unit }}.service"

ports:
  - { name: ldap, port: "{{ params.listenPort }}", address: "{{ listenAddress }}" }
  - { name: ldaps, port: "{{ params.tlsPort }}", address: "{{ listenAddress }}" }
  - { name: health, port: "{{ params.healthPort }}", address: "{{ listenAddress }}" }
  - { name: peers, port: "{{ params.peerPort }}", address: "{{ listenAddress }}" }
  - { name: replication, port: "{{ params.replicationPort }}", address: "{{ listenAddress }}" }

drain:
  handOver: ["{{ command }}", hand-over]
  # LDAP connections stay open, so there is no quiet time to wait for.
  quiet: 0s

health:
  url: "{{ monitor }}/health"
  probes: ["{{ monitor }}/provided/{{ files.admin.digest }}"]
  # Building indexes and catching up take time.
  deadline: 10m

charts:
  - { title: Operations, metric: openldap_operations_total, unit: operations }
  - { title: Connections, metric: openldap_connections, unit: connections }
  - { title: Entries, metric: openldap_entries, unit: entries }
  - { title: Database used, metric: openldap_database_used_ratio, unit: ratio }

metrics:
  - { type: prometheus, url: "{{ monitor }}/metrics" }
  #include shared/backups/off-site-metrics.yaml

logs:
  - { source: slapd, unit: "{{ unit }}.service" }
  - { source: monitor, unit: "{{ unit }}-monitor.service" }
  - { source: backup, unit: "{{ unit }}-backup.service" }
  #include shared/backups/off-site-logs.yaml

reports:
  - name: status
    description: State, lag and clock of each server
    command: ["{{ command }}", status, --json]
    from: one
  - name: lag
    description: Lag of each pair of servers, by contextCSN
    command: ["{{ command }}", lag, --json]
    from: one
  - name: compare
    description: Entries that differ between the servers
    command: ["{{ command }}", compare, --ids, --json]
    from: one
    timeout: 10m
  - name: conflicts
    description: Changes that were overwritten after a separation
    command: ["{{ command }}", conflicts, --ids, --json]
  - name: backups
    description: Backups that each node can read
    command: ["{{ command }}", backups, --json]

actions:
  - name: compare
    description: Find entries that differ between the servers, by name
    command: ["{{ command }}", compare]
    timeout: 1h
  - name: conflicts
    description: List changes that a server lost after a separation, by name
    command: ["{{ command }}", conflicts]
    node: named
  - name: repair
    description: Give the other servers this one's version of entries that differ
    command: ["{{ command }}", repair]
    parameters: [{ name: dn, description: "Only this entry (default: all)" }]
    role: admin
    node: named
    confirm: The other servers' versions of these entries will be lost
    previews: true
    timeout: 1h
  - name: import
    description: Check an LDIF file, then add its entries
    command: ["{{ command }}", import]
    parameters:
      - { name: file, type: file, description: "LDIF, plain or gzip", required: true }
      - { name: dry-run, type: flag, description: "Only check, and count the changes" }
      - { name: replace, type: flag, description: Overwrite entries that exist with other values }
      - {
          name: accept-unusable-passwords,
          type: flag,
          description: "Also import hashes that the server can't check",
        }
      - { name: encoding, option: --encoding, description: "utf-8 (default), latin-1 or windows-1252" }
    role: admin
    timeout: 1h
  - name: backup
    description: Make a backup now
    command: ["{{ command }}", backup]
    timeout: 1h
  - name: restore
    description: Return the directory on all servers to a backup
    command: ["{{ command }}", restore]
    parameters:
      [{ name: path, description: A backup on the node; the report backups lists them, required: true }]
    role: admin
    node: named
    confirm: Changes since that backup will be lost
    previews: true
    timeout: 1h
  - name: rebuild
    description: Replace a server's data with a copy from another
    command: ["{{ command }}", rebuild]
    role: admin
    node: named
    confirm: Entries that only this server has will be lost
    timeout: 1h
  - name: serve-alone
    description: Let a server serve clients although most others can't be reached
    command: ["{{ command }}", serve-alone]
    role: admin
    node: named
    confirm: This server's data may be outdated
  #include shared/backups/drill-action.yaml
