# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: keycloak
version: 1.4.0
kind: identity-server
description: Keycloak 26 as a cluster behind a load balancer, with realms from the spec and rotating signing keys
checks: checks.liquid

peers: {}

parameters:
  publicUrl:
    type: string
    pattern: "^https://[a-z0-9][a-z0-9.-]{0,252}(:[0-9]{1,5})?$"
    expected: a URL with https and without a path, such as https://id.example.com
    examples: ["https://id.example.com"]
    description: URL at which browsers and applications reach Keycloak. Each realm's issuer begins with it
  certificate:
    type: string
    certificateFor: internalName
    examples: [{ certificate: keycloak }]
    description: TLS certificate that Keycloak presents to load balancers, issued by the cluster's CA for internalName
  internalName:
    type: string
    pattern: &host "^[a-z0-9][a-z0-9.-]{0,252}$"
    expected: a host name in lower case
    default: keycloak.internal
    description: Host name in Keycloak's certificate, which load balancers verify
  database:
    type: object
    properties:
      host:
        type: string
        pattern: *host
        expected: a host name in lower case
        description: "Host name of the database server, as in its certificate. Default: postgresql.internal"
      address:
        type: string
        pattern: "^[0-9A-Fa-f:.]+$"
        expected: an IP address
        description: >-
          IP address of the database server, if DNS can't resolve host. For a database in the cluster, use { host:
          SERVICE, via: proxy } with port 9893
      port:
        type: integer
        minimum: 1
        maximum: 65535
        description: "TCP port of the database server. Default: 5432"
      name:
        type: string
        pattern: "^[A-Za-z0-9_-]{1,63}$"
        expected: a name of up to 63 letters, digits, '_' and '-'
        description: "Name of the database. Default: keycloak"
      user:
        type: string
        minLength: 1
        description: "User with which Keycloak logs in to the database. Default: the database's name"
      ca:
        type: string
        pattern: "^(cluster|none|/[A-Za-z0-9_./-]+)$"
        expected: cluster, none or the path of a PEM file
        description: >-
          CA that verifies the database's certificate: cluster, the path of a PEM file, or none to skip verification.
          Default: cluster
    additionalProperties: false
    default: {}
    description: Connection to the PostgreSQL database in which Keycloak stores its data
  databasePassword:
    type: string
    minLength: 1
    secret: true
    examples: [example]
    description: Password with which Keycloak logs in to the database
  adminPassword:
    type: string
    minLength: 1
    secret: true
    examples: [example]
    description: Initial password of Keycloak's temporary administrator, admin. Ignored once the database has data
  adminNetworks:
    type: array
    minItems: 1
    maxItems: 500
    uniqueItems: true
    items:
      type: string
      pattern: "^(?:private|nodes|all|(?:(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(?:\\.(?=[0-9])|(?![0-9.]))){4}(?:/(?:3[0-2]|[12]?[0-9]))?|(?=[0-9A-Fa-f:]*::|(?:[0-9A-Fa-f]+:){7}[0-9A-Fa-f])(?!.*::.*::|.*:::)(?:[0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f]{0,4}(?:/(?:12[0-8]|1[01][0-9]|[1-9][0-9]?))?)$"
      expected: an address, a network such as 203.0.113.0/24, or one of private, nodes and all
    default: [private, nodes]
    description: >-
      Clients that the cluster's load balancers let reach the admin console, the admin API and the realm master:
      addresses, networks, private (all private addresses), nodes (the cluster's nodes), or all
  automationSecret:
    type: string
    minLength: 16
    secret: true
    examples: [sixteen-characters]
    description: Secret of the Keycloak client "shoal", with which the nodes call the admin API. Use a random value
  realms:
    type: object
    maxProperties: 100
    propertyNames:
      pattern: &realm "^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$"
      expected: a name of up to 63 letters, digits, '_', '.' and '-'
    additionalProperties:
      type: object
      properties:
        definition:
          type: [object, string]
          description: >-
            The realm's settings, clients and users, in the format of Keycloak's realm files. A mapping, or JSON text
        overwrite:
          type: boolean
          description: >-
            Let a changed definition replace values that were set in Keycloak. If false, a conflicting rollout is
            refused
        signingKey:
          type: string
          description: "Set of rotating keys that sign the realm's tokens, as { signingKey: NAME }"
        directory:
          type: object
          properties:
            service:
              type: string
              pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$"
              expected: a service's name
              description: Name of the directory's service. It must have the blueprint openldap
            url:
              type: string
              pattern: "^ldaps://[^\\s/]+( ldaps://[^\\s/]+)*$"
              expected: ldaps://HOST or ldaps://HOST:PORT, or several separated by spaces
              description: Servers of a directory outside the cluster, instead of service. Keycloak tries them in this order
            bindDn:
              type: string
              pattern: "^[A-Za-z]+=.+$"
              expected: a name such as cn=keycloak,dc=example,dc=org
              description: DN of the account with which Keycloak logs in at the directory in url
            suffix:
              type: string
              pattern: "^[A-Za-z]+=.+$"
              expected: a name such as dc=example,dc=org
              description: DN of the entry below which Keycloak searches for users
            groupsBase:
              type: string
              pattern: "^[A-Za-z]+=.+$"
              expected: a name such as ou=groups,dc=example,dc=org
              description: "DN of the entry below which Keycloak searches for groups. Default: suffix"
            password:
              type: string
              minLength: 1
              secret: true
              description: The directory's readerPassword, or the password of bindDn
            writable:
              type: boolean
              description: >-
                Let Keycloak change passwords and people in the directory. Default: true for a service without its own access
                rules, false otherwise
            writerPassword:
              type: string
              minLength: 1
              secret: true
              description: Password of the LDAP account cn=writer. Shoal fills this in
            claims:
              type: object
              propertyNames: { pattern: "^[A-Za-z][A-Za-z0-9_-]{0,62}$", expected: a claim's name }
              additionalProperties:
                { type: string, pattern: "^[A-Za-z][A-Za-z0-9-]*$", expected: an attribute's name }
              description: "Claims to add to tokens, each with its LDAP attribute, such as { department: departmentNumber }"
            tlsPort:
              type: integer
              minimum: 1
              maximum: 65535
              description: "TCP port of the directory's servers for ldaps. Default: 636"
            settings:
              type: object
              additionalProperties: { type: [string, number, boolean] }
              description: Additional settings for Keycloak's LDAP provider, such as customUserSearchFilter
          required: [suffix, password]
          additionalProperties: false
          description: LDAP directory that holds the realm's users and groups
      additionalProperties: false
    default: {}
    examples: [{ shop: { definition: { displayName: Shop } } }]
    description: Realms to create and keep up to date, by name. A removed realm keeps its users, and its clients are disabled
  logins:
    type: array
    items:
      type: object
      properties:
        realm:
          type: string
          pattern: *realm
          expected: a realm's name
          description: Realm in which to create the client
        clientId:
          type: string
          minLength: 1
          description: Client ID with which oauth2-proxy identifies itself
        secret:
          type: string
          minLength: 1
          secret: true
          description: Client secret with which oauth2-proxy authenticates
        redirectUris:
          type: array
          items: { type: string }
          description: URLs to which Keycloak may redirect browsers after a login
      required: [realm, clientId, secret, redirectUris]
      additionalProperties: false
    default: []
    description: >-
      OpenID Connect clients for Shoal's console and for oauth2-proxy. Shoal adds one for each service whose parameter
      keycloak names this service
  version:
    type: string
    pattern: "^26\\.([6-9]|[1-9][0-9])\\.[0-9]+$"
    expected: a version from 26.6.0 to 26.x
    default: 26.7.4
    description: Version of Keycloak to download and run. A change of the minor version has downtime
  sha256:
    type: string
    pattern: "^([0-9a-f]{64})?$"
    expected: 64 hexadecimal digits
    default: ""
    description: SHA-256 checksum of Keycloak's archive. Required for versions other than 26.7.2 to 26.7.4
  downloadFrom:
    type: string
    pattern: "^https?://\\S+[^/]$"
    expected: the URL of a Maven repository, without a slash at its end
    default: https://repo.maven.apache.org/maven2
    description: URL of the Maven repository from which nodes download Keycloak, such as your mirror of Maven Central
  #include shared/uploads/parameter.yaml insteadOf="extensions"
  extensions:
    type: string
    pattern: &path "^(/[A-Za-z0-9_./-]+)?$"
    expected: an absolute path
    default: ""
    description: >-
      Instead of an upload: path of a directory on each node that holds your folders providers and themes. Nodes read it
      once. To roll out new content, use a new path
  settings:
    type: object
    propertyNames:
      pattern: "^[a-z][a-z0-9-]{0,200}$"
      expected: an option of Keycloak without the leading dashes, such as log-level
    additionalProperties: { type: [string, number, boolean] }
    default: {}
    examples: [{ log-level: warn }]
    description: >-
      Additional server options for Keycloak, by name without the leading dashes. A change restarts the servers, one at
      a time
  heapMegabytes:
    type: integer
    minimum: 256
    maximum: 1000000
    default: 768
    description: Maximum size of Java's heap, in MiB. The host needs 512 MiB more memory than this
  javaHome:
    type: string
    pattern: *path
    expected: an absolute path
    default: ""
    description: >-
      Path of an installation of Java 17 or newer. If empty, Shoal installs the system's default Java, or OpenJDK 21 or
      17 if the default is too old
  javaOptions:
    type: array
    items: { type: string, pattern: "^-[^\\s'\"\\\\]+$", expected: one option without spaces and quotes }
    default: []
    description: Additional command-line options for the Java virtual machine
  failoverAfter:
    type: string
    pattern: "^([6-9]|[1-9][0-9]|[1-2][0-9]{2})s$"
    expected: 6s to 299s
    default: 10s
    description: Time for which a Keycloak node can be unresponsive before the others continue without it
  adopt:
    type: string
    pattern: "^([A-Za-z0-9][A-Za-z0-9:_.@-]*\\.service)?$"
    expected: a systemd unit such as keycloak.service
    default: ""
    description: >-
      systemd unit of an existing Keycloak to take over. Shoal stops it, and copies its data. Its host must be the
      service's only node
  trustedProxies:
    type: array
    items: { type: string, pattern: "^[0-9A-Fa-f:.]+(/[0-9]{1,3})?$", expected: an IP address or a network }
    default: []
    description: Addresses or networks of load balancers outside the cluster whose X-Forwarded headers Keycloak trusts
  listenPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8443
    description: TCP port on which Keycloak accepts HTTPS requests
  managementPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 9000
    description: >-
      TCP port of Keycloak's own health check and metrics (/health/ready and /metrics). It has no authentication
  healthPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 9001
    description: TCP port on which Shoal's monitor reports the node's health and metrics. It has no authentication
  cachePort:
    type: integer
    minimum: 1024
    maximum: 15535
    default: 7800
    description: TCP port on which the Keycloak nodes share their caches. They also use this port plus 50000

variables:
  hasDirectory: "{% for realm in params.realms %}{% if realm[1].directory %}yes{% break %}{% endif %}{% endfor %}"
  unit: keycloak-{{ service.name }}
  command: /usr/local/sbin/keycloak-{{ service.name }}
  config: /etc/shoal-keycloak/{{ service.name }}
  program: "{{ config }}/program"
  home: /var/lib/shoal-keycloak/{{ service.name }}
  downloads: /var/cache/shoal-keycloak/{{ service.name }}
  releases: "{{ downloads }}/extensions"
  release: "{{ releases }}/{{ params.upload | split: ':' | last | slice: 0, 16 }}"
  upload: "{{ release }}/{{ params.upload | split: '@' | first }}"
  #include shared/uploads/old-releases-variable.yaml
  logDirectory: /var/log/shoal-keycloak/{{ service.name }}
  archive: keycloak-quarkus-dist-{{ params.version }}.tar.gz
  checksum: >-
    {%- if params.sha256 != "" %}{{ params.sha256 }}
    {%- elsif params.version == "26.7.2" %}4f3ce3b797a9d98998b7f1a6bd5d2b9832100faea66c48988713a9b23eda5c44
    {%- elsif params.version == "26.7.3" %}77657f30b7e90d70f727712ce1c967f430fd6a5e9f458d32d8c6df0635345f47
    {%- elsif params.version == "26.7.4" %}04823c336b797a7e18889a44262a7a64e6bf624cbbcc518c85e2622176ff2eee
    {%- endif %}
  java: "{% if params.javaHome == '' %}/usr{% else %}{{ params.javaHome }}{% endif %}/bin/java"
  databaseHost: "{{ params.database.host | default: 'postgresql.internal' }}"
  #include shared/host/listen-variables.yaml name="host"
  monitor: http://{{ host }}:{{ params.healthPort }}

steps:
  #include shared/python/supported-step.yaml name="keycloak"
  - id: memory
    type: exec
    check: &memory
      - sh
      - -c
      - |
        found=$(awk '/^MemTotal:/ { print int($2 / 1024) }' /proc/meminfo)
        [ "$found" -lt $(($0 + 512)) ] || exit 0
        echo "Keycloak needs $(($0 + 512)) MiB of memory, but this host has $found MiB. Add memory, or lower heapMegabytes."
        exit 1
      - "{{ params.heapMegabytes }}"
    command: *memory
  # Minimal systems lack it, and Java's package fails without it.
  - { id: manuals, type: directory, path: /usr/share/man/man1, when: params.javaHome == '' }
  - id: java-package
    type: package
    name: default-jre-headless
    # This package counts Java 17 as 1.17.
    minVersion: "1.17"
    alternatives: [openjdk-21-jre-headless, openjdk-17-jre-headless]
    hint: Install Java 17 or newer, and set javaHome
    when: params.javaHome == ''
  - id: java
    type: exec
    check: &java
      - sh
      - -c
      - |
        advice='Install Java 17 or newer, and set javaHome.'
        [ -x "$0" ] || { echo "There is no Java at $0. $advice"; exit 1; }
        found=$(sed -n 's/^JAVA_VERSION="\(1\.\)\{0,1\}\([0-9]*\).*/\2/p' "$(dirname "$(realpath "$0")")/../release")
        [ "${found:-0}" -ge 17 ] || { echo "$0 is Java ${found:-of an unknown version}. $advice"; exit 1; }
      - "{{ java }}"
    command: *java
  - { id: psycopg, type: package, name: python3-psycopg2 }
  - {
      id: ldap-client,
      type: package,
      name: ldap-utils,
      manager: apt,
      when: hasDirectory != '' and facts.osFamily != 'redhat',
    }
  - {
      id: ldap-client-redhat,
      type: package,
      name: openldap-clients,
      manager: dnf,
      when: hasDirectory != '' and facts.osFamily == 'redhat',
    }
  - { id: user, type: user, name: keycloak, system: true }
  - id: database-name
    type: hosts
    address: "{{ params.database.address }}"
    names: ["{{ databaseHost }}"]
    when: params.database.address

  - { id: home, type: directory, path: "{{ home }}", owner: keycloak, group: keycloak, mode: "0700" }
  - { id: logs, type: directory, path: "{{ logDirectory }}", owner: keycloak, group: adm, mode: "0750" }
  - { id: downloads, type: directory, path: "{{ downloads }}" }
  - { id: config, type: directory, path: "{{ config }}" }
  - { id: program, type: directory, path: "{{ program }}" }
  - id: download
    type: download
    url: "{{ params.downloadFrom }}/org/keycloak/keycloak-quarkus-dist/{{ params.version }}/{{ archive }}"
    sha256: "{{ checksum }}"
    path: "{{ downloads }}/{{ archive }}"
  - id: old-uploads
    type: exec
    check:
      [
        sh,
        -c,
        'test -z "$({{ oldReleases }})"',
        "{{ releases }}",
        "{{ release }}",
        "{{ config }}/settings.json",
      ]
    command:
      [
        sh,
        -c,
        "{{ oldReleases }} | xargs -r -d '\\n' rm -rf",
        "{{ releases }}",
        "{{ release }}",
        "{{ config }}/settings.json",
      ]
    # The controller still has them.
    undo: ["true"]
    when: &uploaded params.upload != ''
  - { id: uploads, type: directory, path: "{{ releases }}", group: keycloak, mode: "0750", when: *uploaded }
  - { id: release, type: directory, path: "{{ release }}", when: *uploaded }
  - { id: upload, type: download, upload: "{{ params.upload }}", path: "{{ upload }}", when: *uploaded }
  - {
      id: unpack,
      type: archive,
      source: "{{ upload }}",
      path: "{{ release }}/files",
      normalize: true,
      owner: keycloak,
      when: *uploaded,
    }
  - id: old-logs
    type: file
    path: /etc/tmpfiles.d/shoal-{{ unit }}.conf
    content: |
      e {{ logDirectory }} - - - 14d
      x {{ logDirectory }}/access.log
  #program admin.py adopt.py commands.py compare.py definition.py database.py directories.py directory_search.py host.py
  #program directory_locks.py directory_settings.py factory_settings.py migration.py safeguards.py saml.py schemas.py take_back.py
  #program judge.py keys.py kit_probe.py logins.py main.py monitor.py peers.py provide.py realms.py serve.py server.py upgrade.py
  #program extensions.py identity_providers.py kit_http.py
  - { id: command, type: file, path: "{{ command }}", template: command.sh.liquid, mode: "0755" }

  # Keycloak reads it again each minute.
  - id: certificate
    type: file
    path: "{{ config }}/node.pem"
    content: "{{ certificates[params.certificate].chain }}{{ certificates[params.certificate].key }}"
    owner: keycloak
    mode: "0600"
  - id: authority
    type: file
    path: "{{ config }}/ca.pem"
    content: "{{ certificates[params.certificate].ca }}"
  - { id: peers, type: file, path: "{{ config }}/peers.json", template: peers.json.liquid }
  # It changes with the members. In wanted.json, each such change would wait for the database.
  - id: directories
    type: file
    path: "{{ config }}/directories.json"
    template: directories.json.liquid
    owner: keycloak
    mode: "0600"
  # Before the new settings, because it looks at the present ones.
  - id: extensions
    type: exec
    check: ["{{ command }}", has-extensions, "{{ params.extensions }}"]
    command: ["{{ command }}", keep-extensions, "{{ params.extensions }}", "{{ params.healthPort }}"]
    undo: ["{{ command }}", drop-extensions, "{{ params.extensions }}"]
    when: params.extensions != ''
  - id: settings
    type: file
    path: "{{ config }}/settings.json"
    template: settings.json.liquid
    owner: keycloak
    mode: "0600"
    notify: restart
  - id: monitor-unit
    type: file
    path: /etc/systemd/system/{{ unit }}-monitor.service
    notify: restart
    content: |
      [Unit]
      Description=Monitor of the identity server {{ service.name }} (Shoal)
      Wants=network-online.target
      After=network-online.target
      PartOf={{ unit }}.service
      StartLimitIntervalSec=0

      [Service]
      User=keycloak
      ExecStart={{ command }} run-monitor
      SyslogIdentifier={{ unit }}-monitor
      Restart=always
      RestartSec=2

      [Install]
      WantedBy=multi-user.target
  - id: unit-file
    type: file
    path: /etc/systemd/system/{{ unit }}.service
    notify: restart
    content: |
      [Unit]
      Description=Identity server {{ service.name }}: Keycloak (Shoal)
      Wants=network-online.target {{ unit }}-monitor.service
      After=network-online.target
      StartLimitIntervalSec=0

      [Service]
      User=keycloak
      #include shared/systemd/proxy.liquid
      ExecStart={{ command }} run-server
      SyslogIdentifier={{ unit }}
      SuccessExitStatus=143
      KillMode=mixed
      NoNewPrivileges=yes
      LimitNOFILE=65536
      Restart=always
      RestartSec=2

      [Install]
      WantedBy=multi-user.target

  - id: database
    type: exec
    check: ["{{ command }}", has-database]
    command: ["{{ command }}", wait-for-database]
    timeout: 2m
  - id: build
    type: exec
    check: ["{{ command }}", is-prepared]
    command: ["{{ command }}", prepare]
    timeout: 15m
  - id: migrate
    type: exec
    check: ["{{ command }}", is-migrated]
    command: ["{{ command }}", migrate]
    undo: ["{{ command }}", undo-migrate]
    timeout: 24h
  - id: compatible
    type: exec
    check: ["{{ command }}", is-known-compatible]
    command: ["{{ command }}", check-compatible]
    timeout: 5m
  # The monitor applies this file, also in a rollback and after Keycloak's first start.
  - id: wanted
    type: file
    path: "{{ config }}/wanted.json"
    template: wanted.json.liquid
    owner: keycloak
    mode: "0600"
    validate: [sh, -c, '[ ! -x "$0" ] || "$0" validate < "$1"', "{{ command }}", "{{ staged }}"]
  - id: realms
    type: exec
    check: ["{{ command }}", is-provided]
    command: ["{{ command }}", wait-provided]
    timeout: 10m
  - id: adopt
    type: exec
    check: ["{{ command }}", is-adopted, "{{ params.adopt }}"]
    command: ["{{ command }}", adopt, "{{ params.adopt }}"]
    undo: ["{{ command }}", undo-adopt]
    timeout: 24h
    when: params.adopt != ''
  - { id: enable-monitor, type: unit, unit: "{{ unit }}-monitor.service", enabled: true }
  - { id: enable, type: unit, unit: "{{ unit }}.service", enabled: true }
  - { id: run, type: service }

process:
  unit: "{{ unit }}.service"

ports:
  # A Keycloak that is adopted has these until it is stopped.
  - { name: https, port: "{{ params.listenPort }}", address: "{{ listenAddress }}", when: params.adopt == '' }
  - name: management
    port: "{{ params.managementPort }}"
    address: "{{ listenAddress }}"
    when: params.adopt == ''
  - { name: cache, port: "{{ params.cachePort }}", address: "{{ listenAddress }}", when: params.adopt == '' }
  - { name: health, port: "{{ params.healthPort }}", address: "{{ listenAddress }}" }

drain: { on: restart }

health:
  url: "{{ monitor }}/health"
  probes: ["{{ monitor }}/provided/{{ files.wanted.digest }}"]
  timeout: 5s
  deadline: 10m

publishes: |
  {% for realm in params.realms %}{% if realm[1].signingKey %}
  {{ realm[1].signingKey }} https://{{ host }}:{{ params.listenPort }}/realms/{{ realm[0] }}/protocol/openid-connect/certs
  {% endif %}{% endfor %}

addresses: "{{ params.publicUrl }}"

charts:
  - { title: Logins, metric: keycloak_logins_total, unit: logins }
  - { title: Failed logins, metric: keycloak_failed_logins_total, unit: logins }
  - { title: Tokens, metric: keycloak_tokens_total, unit: tokens }

metrics:
  - { type: prometheus, url: "{{ monitor }}/metrics" }

logs:
  - { source: keycloak, unit: "{{ unit }}.service", parser: json }
  - source: access
    file: "{{ logDirectory }}/access.log"
    bounded: true
    parser: json
    traffic: { status: status, seconds: duration }
  - { source: monitor, unit: "{{ unit }}-monitor.service" }

reports:
  - name: fixed-certificates
    description: SAML applications that need each new signing certificate
    command: ["{{ command }}", fixed-certificates]
    from: one

actions:
  - name: status
    description: Show the nodes, and how the realms differ from the spec
    command: ["{{ command }}", status]
  - name: first-password
    description: Show the password of the first administrator
    command: ["{{ command }}", first-password]
    role: admin
    revealsSecrets: true
  - name: new-admin
    description: Create another administrator, and show its password
    command: ["{{ command }}", new-admin]
    role: admin
    revealsSecrets: true
  - name: reset
    description: Set the realms back to the values in the spec
    command: ["{{ command }}", reset]
    role: admin
    confirm: Changes by hand will be overwritten
  - name: migrate
    description: Migrate a restored database to the service's version of Keycloak
    command: ["{{ command }}", migrate]
    role: admin
    confirm: Keycloak stops on all nodes meanwhile
    timeout: 24h
  - name: import
    description: Create a realm from a file
    command: ["{{ command }}", import]
    parameters: [{ name: file, type: file, description: The realm as JSON, required: true }]
    role: admin
