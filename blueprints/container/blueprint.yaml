name: container
version: 1.4.0
kind: container-application
description: Runs any image with podman

parameters:
  image:
    type: string
    pattern: '^[A-Za-z0-9\[][A-Za-z0-9_.:/@\[\]-]*$'
    expected: an image such as quay.io/keycloak/keycloak:26.0
    examples: ["registry.example/app:1.0"]
    description: Name of the container image, with a tag or a digest. Each apply looks up the tag again, and rolls out the image if the tag has moved
  registry:
    type: object
    properties:
      username: { type: string, description: User name for the login at the registry }
      password:
        {
          type: string,
          secret: true,
          description: "Password or access token for the registry, as { secret: NAME }",
        }
      ca: { type: string, description: Additional CA certificates (PEM) to trust for the registry }
      insecure:
        {
          type: boolean,
          description: "Allow plain HTTP and unverified certificates, even for sending the password",
        }
    additionalProperties: false
    default: {}
    description: Login and TLS settings for the image's registry
  entrypoint:
    type: array
    items: { type: string }
    default: []
    description: The program to start and its first arguments. If empty, the image's ENTRYPOINT is used
  command:
    type: array
    items: { type: string }
    default: []
    description: Arguments for the entrypoint. They replace the image's CMD
  environment:
    type: object
    basic: true
    propertyNames: { pattern: "^[A-Za-z_][A-Za-z0-9_.-]*$", expected: the name of an environment variable }
    # YAML would turn 1.10 into 1.1, and 007 into 7.
    additionalProperties: { type: string, expected: "a text; put numbers and booleans in quotes" }
    default: {}
    examples: [{ LOG_LEVEL: info }]
    description: Environment variables in the container. For secret values, use `secrets` or `secretEnvironment` instead
  secretEnvironment:
    type: object
    secret: true
    propertyNames: { pattern: "^[A-Za-z_][A-Za-z0-9_.-]*$", expected: the name of an environment variable }
    additionalProperties: { type: string }
    default: {}
    description: Environment variables with secret values, for programs that can't read secrets from files. Root on the node can see them with podman inspect
  secrets:
    type: object
    secret: true
    propertyNames:
      pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$"
      expected: a file name of letters, digits, '_', '.' and '-'
    additionalProperties: { type: string }
    default: {}
    description: "Files to create in /run/secrets, by file name. Each is { secret: NAME }, or { certificate: NAME } for a certificate's chain and key"
  files:
    type: object
    propertyNames:
      pattern: &path '^(/(?!\.\.?(/|$))[^/:,\u0000-\u001f]+)+$'
      expected: &pathExpected an absolute path without "..", colons and commas
    additionalProperties: { type: string }
    default: {}
    description: Read-only files to create in the container. Each key is an absolute path, and its value is the file's text
  permissions:
    type: object
    propertyNames: { pattern: *path, expected: *pathExpected }
    additionalProperties:
      type: object
      properties:
        mode:
          type: string
          pattern: "^0?[0-7]{3}$"
          expected: octal permissions in quotes, such as "0600"
          description: Octal permissions of the file. The default, 0444, lets every user in the container read it
        owner:
          type: string
          pattern: "^[0-9]{1,9}(:[0-9]{1,9})?$"
          expected: UID or UID:GID as numbers in quotes, such as "999:999"
          description: Numeric owner of the file, as UID or UID:GID. The default is root
      additionalProperties: false
    default: {}
    description: Mode and owner for entries of `files` and `secrets`, by their path in the container
  volumes:
    type: array
    basic: true
    items:
      type: object
      properties:
        path:
          type: string
          pattern: *path
          expected: *pathExpected
          description: Path in the container at which the storage is mounted
        name:
          type: string
          pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$"
          expected: a name of letters, digits, '_', '.' and '-'
          description: Name of a podman volume on the node. Its data survives restarts, and stays until the service is purged
        hostPath:
          type: string
          pattern: *path
          expected: *pathExpected
          description: Existing file or directory on the node to mount
        tmpfs:
          type: string
          pattern: "^[1-9][0-9]{0,8}[KMG]iB$"
          expected: a size such as 64MiB
          description: Size of a temporary file system in memory, such as 64MiB. Its data is lost at each restart
        readOnly: { type: boolean, description: Mount the storage read-only }
      required: [path]
      additionalProperties: false
    default: []
    examples: [[{ name: data, path: /data }]]
    description: Storage to mount in the container. Each entry has `path`, and one of `name`, `hostPath` and `tmpfs`
  network:
    type: string
    enum: [host, bridge]
    default: host
    description: With `host`, the container shares the node's network. With `bridge`, it has its own, and only `port` and `ports` are forwarded to it
  hostname:
    type: string
    pattern: "^([A-Za-z0-9][A-Za-z0-9.-]{0,62})?$"
    expected: a host name of letters, digits, '.' and '-'
    default: ""
    description: Host name inside the container. If empty, it is the node's host name, or shoal-SERVICE with the network `bridge`
  port:
    type: integer
    basic: true
    minimum: 0
    maximum: 65535
    default: 0
    description: TCP port on the node at which the container gets requests and health checks. Use 0 if it doesn't listen
  address:
    type: string
    pattern: &address "^(node|[0-9A-Fa-f:.]*)$"
    expected: &addressExpected an IP address, or node for the node's own
    default: ""
    description: IP address on which ports are published with the network `bridge`, or `node` for the node's own address. If empty, all IPv4 addresses are used
  containerPort:
    type: integer
    basic: true
    minimum: 0
    maximum: 65535
    default: 0
    description: Port that the program listens on inside the container, with the network `bridge`. With 0, it is the same as `port`
  ports:
    type: array
    items:
      type: object
      properties:
        port: { type: integer, minimum: 1, maximum: 65535, description: Port number on the node }
        containerPort:
          {
            type: integer,
            minimum: 1,
            maximum: 65535,
            description: "Port inside the container, with the network `bridge`. The default is the same number as on the node",
          }
        address:
          type: string
          pattern: *address
          expected: *addressExpected
          description: IP address on which this port is published, or `node`. The default is the service's parameter `address`
        protocol:
          { type: string, enum: [tcp, udp], description: Transport protocol of the port. The default is tcp }
      required: [port]
      additionalProperties: false
    default: []
    examples: [[{ port: 53, protocol: udp }]]
    description: Ports that the container uses besides `port`. Shoal checks them for conflicts, and forwards them with the network `bridge`
  user:
    type: string
    pattern: '^(\w[\w.-]*(:\w[\w.-]*)?)?$'
    expected: USER or USER:GROUP, such as "1000:1000"
    default: ""
    description: User that runs the program in the container, as USER or USER:GROUP. If empty, the image's USER is used
  workingDirectory:
    type: string
    pattern: "^(/.*)?$"
    expected: an absolute path
    default: ""
    description: Working directory in the container. If empty, the image's WORKDIR is used
  memory:
    type: string
    pattern: "^([1-9][0-9]{0,8}[MG]iB)?$"
    expected: a size such as 512MiB or 2GiB
    default: ""
    description: Memory limit of each instance, such as 512MiB. If empty, there is no limit
  cpus:
    type: number
    minimum: 0
    maximum: 4096
    default: 0
    description: Processor time that the container may use, in cores, such as 1.5. With 0, there is no limit
  pids:
    type: integer
    minimum: 16
    maximum: 4194304
    default: 4096
    description: Maximum number of processes and threads in the container
  readOnly:
    type: boolean
    default: false
    description: Make the container's file system read-only, except for volumes, /run, /tmp and /var/tmp
  healthPath:
    type: string
    pattern: '^(/\S*)?$'
    expected: a path such as /healthz
    default: ""
    description: URL path that the health check requests on `port`. It must answer with 2xx or 3xx. If empty, the port only has to accept connections, and a gRPC server gets its standard health check
  healthHost:
    type: string
    pattern: "^([A-Za-z0-9][A-Za-z0-9._-]{0,252}(:[0-9]{1,5})?)?$"
    expected: a host name such as shop.example
    default: ""
    description: Host header that the health check sends. If empty, it tries the service's host names in the load balancer, and then the node's address
  healthCommand:
    type: array
    items: { type: string }
    default: []
    description: Health check that runs in the container every 5 seconds, and must exit with 0. It replaces the check of `port`
  #include shared/applications/health-timeout.yaml others="`healthCommand` gets at least 10s, and a rehearsed request at least 5s"
  startTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,3}[sm]$"
    expected: a length of time such as 30s or 5m
    default: 1m
    description: How long the container may take to become healthy before the change is rolled back
  #include shared/applications/restore.yaml
  reloadSignal:
    type: string
    enum: ["", SIGHUP, SIGUSR1, SIGUSR2]
    default: ""
    description: Signal that makes the program read changed files and secrets. Needs `reloadCheck`. If empty, such a change restarts the container
  reloadCheck:
    type: array
    items: { type: string }
    default: []
    description: Command that tests changed files in the container before `reloadSignal` is sent, such as [nginx, -t]. If it fails, the change is rolled back
  stopSignal:
    type: string
    enum: ["", SIGTERM, SIGQUIT, SIGINT, SIGUSR1, SIGUSR2, SIGWINCH]
    default: ""
    description: Signal that asks the program to stop gracefully. If empty, the image's STOPSIGNAL is used
  #include shared/systemd/stop-timeout.yaml
  #include shared/systemd/stream-grace.yaml
  logFormat:
    type: string
    enum: [plain, json, combined]
    default: plain
    description: Format of the container's standard output. With `json` and `combined`, Shoal reads it as an access log and counts the requests
  statusField:
    type: string
    minLength: 1
    default: status
    description: Name of the log field with the HTTP status, if `logFormat` is `json`. Only lines with this field are counted as requests
  secondsField:
    type: string
    minLength: 1
    default: duration
    description: Name of the log field with a request's response time in seconds, if `logFormat` is `json`
  #include shared/backups/data-parameters.yaml where="the writable `volumes`"
  #include shared/backups/off-site-parameter.yaml

variables:
  listenAddress: "{{ node.listenAddress }}"
  published: "{% if params.address == 'node' %}{{ listenAddress }}{% else %}{{ params.address }}{% endif %}"
  checked: "{% if published == '' or published == '0.0.0.0' %}127.0.0.1{% elsif published contains ':' %}[{{ published }}]{% else %}{{ published }}{% endif %}"

checks: checks.liquid

steps:
  # Before podman, which would bring crun. That refuses hosts with both versions of cgroups.
  - { id: runc, type: package, name: runc, when: facts.cgroups == 'v1' }
  - { id: podman, type: package, name: podman, minVersion: "4.3" }
  # podman forwards ports with iptables in Debian 12 and with nftables in Debian 13, but depends on neither.
  - {
      id: iptables,
      type: package,
      name: iptables,
      when: &debianBridge params.network == 'bridge' and facts.osFamily == 'debian',
    }
  - { id: nftables, type: package, name: nftables, when: *debianBridge }
  #include shared/backups/data-guard-steps.yaml unit="shoal-container-{{ service.name }}.service"
  #include shared/backups/off-site-steps.yaml user="''" paths="none" folders="none" volumes="params.volumes" holdsBackups="false"
  #include shared/backups/data-record-step.yaml id="data"
  #include shared/backups/off-site-timer-steps.yaml
  - { id: run, type: service }

process:
  container:
    image: "{{ params.image }}"
    registry: "{{ params.registry | json }}"
    entrypoint: "{{ params.entrypoint | json }}"
    command: "{{ params.command | json }}"
    environment: "{{ params.environment | json }}"
    # Agents of version 0.1 refuse these two unless they render to nothing.
    secretEnvironment: "{% if params.secretEnvironment != empty %}{{ params.secretEnvironment | json }}{% endif %}"
    permissions: "{% if params.permissions != empty %}{{ params.permissions | json }}{% endif %}"
    secrets: "{{ params.secrets | json }}"
    files: "{{ params.files | json }}"
    volumes: "{{ params.volumes | json }}"
    network: "{{ params.network }}"
    hostname: "{{ params.hostname }}"
    ports: |
      {% if params.network == 'bridge' %}[
        {% if params.port > 0 %}
          { "port": {{ params.port }}{% if params.containerPort > 0 %}, "containerPort": {{ params.containerPort }}{% endif %}{% if published != '' %}, "address": "{{ published }}"{% endif %} }
        {% endif %}
        {% for entry in params.ports %}
          {% if params.port > 0 or forloop.index0 > 0 %},{% endif %}
          {% assign address = entry.address | default: published | replace: "node", listenAddress %}
          { "port": {{ entry.port }}, "containerPort": {{ entry.containerPort | default: entry.port }},
            "protocol": "{{ entry.protocol | default: 'tcp' }}"{% if address != '' %}, "address": "{{ address }}"{% endif %} }
        {% endfor %}
      ]{% endif %}
    user: "{{ params.user }}"
    workingDirectory: "{{ params.workingDirectory }}"
    memory: "{{ params.memory }}"
    cpus: "{{ params.cpus }}"
    pids: "{{ params.pids }}"
    readOnly: "{{ params.readOnly }}"
    healthCommand: "{{ params.healthCommand | json }}"
    startTimeout: "{{ params.startTimeout }}"
    startCheck: '{% if params.offSite.isGuarded %}["sh", "/etc/shoal-data/{{ service.name }}/guard", "check"]{% endif %}'
    reloadSignal: "{{ params.reloadSignal }}"
    reloadCheck: "{{ params.reloadCheck | json }}"
    stopSignal: "{{ params.stopSignal }}"
    stopTimeout: "{{ params.stopTimeout }}"

addresses: |
  {% if params.port > 0 %}{% if params.healthPath != "" %}http://{% endif %}{{ host }}:{{ params.port }}{% endif %}

ports:
  - name: tcp
    port: |
      {{ params.port }}
      {% for entry in params.ports %}{% unless entry.protocol == 'udp' %}{{ entry.port }}{% endunless %}
      {% endfor %}
  - name: udp
    protocol: udp
    port: |
      {% for entry in params.ports %}{% if entry.protocol == 'udp' %}{{ entry.port }}{% endif %}
      {% endfor %}

health:
  host: "{{ params.healthHost }}"
  url: "{% if params.port > 0 %}{% if params.healthPath == '' %}tcp{% else %}http{% endif %}://{{ checked }}:{{ params.port }}{{ params.healthPath }}{% endif %}"
  timeout: "{{ params.healthTimeout }}"

# Without a log of requests, only the load balancers' confirmation shows that they have stopped sending them.
drain: { settle: 5s, minimum: 0s, grace: "{{ params.streamGrace }}", checksNeeds: true }

actions:
  #include shared/backups/off-site-drill.yaml

metrics:
  #include shared/backups/off-site-metrics.yaml

logs:
  - { source: stdout, container: stdout, when: params.logFormat == 'plain' }
  - source: stdout
    container: stdout
    parser: json
    traffic: { status: "{{ params.statusField }}", seconds: "{{ params.secondsField }}" }
    when: params.logFormat == 'json'
  - source: stdout
    container: stdout
    parser: combined
    traffic: { status: status }
    when: params.logFormat == 'combined'
  - { source: stderr, container: stderr }
  #include shared/backups/off-site-logs.yaml
