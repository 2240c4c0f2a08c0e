name: container
version: 1.2.0
description: Runs any image with podman

parameters:
  image:
    type: string
    pattern: '^[A-Za-z0-9\[][A-Za-z0-9_.:/@\[\]-]*$'
    expected: an image such as quay.io/keycloak/keycloak:26.0
    examples: ["registry.example/app:1.0"]
    description: The image, with a tag or a digest
  registry:
    type: object
    properties:
      username: { type: string, description: User name at the registry }
      password: { type: string, secret: true, description: "Its password or token: { secret: NAME }" }
      ca: { type: string, description: Certificates (PEM) of further authorities }
      insecure: { type: boolean, description: "Allow HTTP, and certificates that can't be verified" }
    additionalProperties: false
    default: {}
    description: How to connect to the image's registry
  entrypoint:
    type: array
    items: { type: string }
    default: []
    description: Program and its first arguments; empty, the image's
  command:
    type: array
    items: { type: string }
    default: []
    description: Arguments of the entrypoint; empty, the image's
  environment:
    type: object
    basic: true
    propertyNames: { pattern: "^[A-Za-z_][A-Za-z0-9_.-]*$", expected: the name of an environment variable }
    # YAML would turn 1.10 into 1.1, and 007 into 7.
    additionalProperties: { type: string, expected: "a text; put numbers and booleans in quotes" }
    default: {}
    examples: [{ LOG_LEVEL: info }]
    description: Environment variables; they can't be secrets
  secretEnvironment:
    type: object
    secret: true
    propertyNames: { pattern: "^[A-Za-z_][A-Za-z0-9_.-]*$", expected: the name of an environment variable }
    additionalProperties: { type: string }
    default: {}
    description: Variables with secrets, for images that can't read files. podman inspect shows them to root
  secrets:
    type: object
    secret: true
    propertyNames:
      pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$"
      expected: a file name of letters, digits, '_', '.' and '-'
    additionalProperties: { type: string }
    default: {}
    description: "Files in /run/secrets, by name: { secret: NAME }, or { certificate: NAME } for its chain and key"
  files:
    type: object
    propertyNames:
      pattern: &path '^(/(?!\.\.?(/|$))[^/:,\u0000-\u001f]+)+$'
      expected: &pathExpected an absolute path without "..", colons and commas
    additionalProperties: { type: string }
    default: {}
    description: Read-only files, by their path in the container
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
          description: "Default: 0444"
        owner:
          type: string
          pattern: "^[0-9]{1,9}(:[0-9]{1,9})?$"
          expected: UID or UID:GID as numbers in quotes, such as "999:999"
          description: "Default: root"
      additionalProperties: false
    default: {}
    description: Mode and owner of files and secrets, by their path in the container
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
          description: Path in the container
        name:
          type: string
          pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$"
          expected: a name of letters, digits, '_', '.' and '-'
          description: A volume on the host that outlives the container and the service
        hostPath:
          type: string
          pattern: *path
          expected: *pathExpected
          description: An existing file or directory of the host
        tmpfs:
          type: string
          pattern: "^[1-9][0-9]{0,8}[KMG]iB$"
          expected: a size such as 64MiB
          description: Size of a file system in memory
        readOnly: { type: boolean, description: The container can't write to it }
      required: [path]
      additionalProperties: false
    default: []
    examples: [[{ name: data, path: /data }]]
    description: Storage, each with `path` and one of `name`, `hostPath` and `tmpfs`
  network:
    type: string
    enum: [host, bridge]
    default: host
    description: The host's network, or one of its own with published ports
  hostname:
    type: string
    pattern: "^([A-Za-z0-9][A-Za-z0-9.-]{0,62})?$"
    expected: a host name of letters, digits, '.' and '-'
    default: ""
    description: Host name in the container; empty, the host's, or shoal-SERVICE with the network `bridge`
  port:
    type: integer
    basic: true
    minimum: 0
    maximum: 65535
    default: 0
    description: TCP port on the host for requests and the health check; 0, none
  address:
    type: string
    pattern: &address "^(node|[0-9A-Fa-f:.]*)$"
    expected: &addressExpected an IP address, or node for the node's own
    default: ""
    description: With the network `bridge`, where ports are published, or `node`; empty, on all IPv4 addresses
  containerPort:
    type: integer
    basic: true
    minimum: 0
    maximum: 65535
    default: 0
    description: With the network `bridge`, the port that the program listens on; 0, the same as `port`
  ports:
    type: array
    items:
      type: object
      properties:
        port: { type: integer, minimum: 1, maximum: 65535, description: Port on the host }
        containerPort:
          {
            type: integer,
            minimum: 1,
            maximum: 65535,
            description: "Port in the container; default, the same",
          }
        address:
          type: string
          pattern: *address
          expected: *addressExpected
          description: "Default: the parameter address"
        protocol: { type: string, enum: [tcp, udp], description: "Default: tcp" }
      required: [port]
      additionalProperties: false
    default: []
    examples: [[{ port: 53, protocol: udp }]]
    description: Further ports
  user:
    type: string
    pattern: '^(\w[\w.-]*(:\w[\w.-]*)?)?$'
    expected: USER or USER:GROUP, such as "1000:1000"
    default: ""
    description: User in the container; empty, the image's
  workingDirectory:
    type: string
    pattern: "^(/.*)?$"
    expected: an absolute path
    default: ""
    description: Working directory in the container; empty, the image's
  memory:
    type: string
    pattern: "^([1-9][0-9]{0,8}[MG]iB)?$"
    expected: a size such as 512MiB or 2GiB
    default: ""
    description: Memory limit; empty, none
  cpus:
    type: number
    minimum: 0
    maximum: 4096
    default: 0
    description: Limit of processor time, in cores; 0, none
  pids:
    type: integer
    minimum: 16
    maximum: 4194304
    default: 4096
    description: Limit of processes and threads
  readOnly:
    type: boolean
    default: false
    description: Only volumes, /run, /tmp and /var/tmp are writable
  healthPath:
    type: string
    pattern: '^(/\S*)?$'
    expected: a path such as /healthz
    default: ""
    description: Path on `port` that answers 2xx or 3xx; empty, the port only has to accept connections
  healthHost:
    type: string
    pattern: "^([A-Za-z0-9][A-Za-z0-9._-]{0,252}(:[0-9]{1,5})?)?$"
    expected: a host name such as shop.example
    default: ""
    description: Host header of the health check; empty, the names of its virtual hosts, then the node's address
  healthCommand:
    type: array
    items: { type: string }
    default: []
    description: Command in the container that exits with 0, instead of a check of `port`
  startTimeout:
    type: string
    pattern: "^[1-9][0-9]{0,3}[sm]$"
    expected: a length of time such as 30s or 5m
    default: 1m
    description: A change is rolled back if the container isn't healthy within this time
  reloadSignal:
    type: string
    enum: ["", SIGHUP, SIGUSR1, SIGUSR2]
    default: ""
    description: Signal that makes the program read changed files and secrets; empty, it is restarted
  reloadCheck:
    type: array
    items: { type: string }
    default: []
    description: Command in the container that tests changed files before `reloadSignal`, such as [nginx, -t]
  stopSignal:
    type: string
    enum: ["", SIGTERM, SIGQUIT, SIGINT, SIGUSR1, SIGUSR2, SIGWINCH]
    default: ""
    description: Signal for a graceful stop; empty, the image's
  #include shared/systemd/stop-timeout.yaml
  logFormat:
    type: string
    enum: [plain, json, combined]
    default: plain
    description: Format of the standard output. With `json` and `combined`, its lines are counted as requests
  statusField:
    type: string
    minLength: 1
    default: status
    description: With `json`, the field with the HTTP status; lines without it aren't requests
  secondsField:
    type: string
    minLength: 1
    default: duration
    description: With `json`, the field with the response time in seconds

variables:
  published: "{% if params.address == 'node' %}{{ node.address }}{% else %}{{ params.address }}{% endif %}"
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
          {% assign address = entry.address | default: published | replace: "node", node.address %}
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

# Without a log of requests, nothing shows whether the load balancers have stopped sending them.
drain: { settle: 5s }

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
