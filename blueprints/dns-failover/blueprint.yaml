# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: dns-failover
version: 1.3.0
kind: other
description: Moves the A and AAAA records of names away from locations that fail or are drained
checks: checks.liquid

parameters:
  service:
    type: string
    pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$"
    expected: a service's name
    examples: [edge]
    description: Name of the load balancer service that the DNS records point to
  names:
    type: array
    minItems: 1
    maxItems: 50
    uniqueItems: true
    items:
      type: string
      maxLength: 230
      pattern: "^(\\*\\.)?([a-z0-9-]{1,63}\\.)+[a-z0-9-]{1,63}$"
      expected: a name in lower case without a dot at its end, such as www.shop.example or *.shop.example
    examples: [[www.shop.example]]
    description: >-
      DNS names to manage. Their existing A records are replaced, and their AAAA records if a location has an IPv6
      address
  addresses:
    type: object
    maxProperties: 16
    additionalProperties:
      type: array
      maxItems: 8
      items:
        type: string
        pattern: "^(((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(\\.(?=[0-9])|$)){4}|([0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f]{0,4})$"
        expected: an IP address such as 192.0.2.10
    default: {}
    description: >-
      Public IP addresses of each location. An empty list stands for the node addresses of that location's load
      balancers. Default: the node addresses of all load balancers
  standby:
    type: array
    items: { type: string, minLength: 1 }
    uniqueItems: true
    default: []
    description: Backup locations, whose addresses are only published while no other location is available
  ttl:
    type: string
    pattern: "^(([5-9]|[1-9][0-9]|[1-5][0-9]{2}|600)s|([1-9]|10)m)$"
    expected: a time from 5s to 10m, because clients keep using a failed location for this long
    default: 30s
    description: Time to live of the DNS records. Clients can keep using a removed address for this long
  recoverAfter:
    type: string
    pattern: "^[1-9][0-9]{0,3}[smh]$"
    expected: a time such as 1m
    default: 1m
    description: How long a failed address must be healthy before it is published again
  interval:
    type: string
    pattern: "^([1-9]|[1-5][0-9]|60)s$"
    expected: a time from 1s to 60s
    default: 2s
    description: >-
      Time between probes, and between checks of the DNS records. An address counts as unreachable after three
      failed probes
  probe:
    type: string
    enum: [http, https, tcp]
    default: http
    description: >-
      Protocol of the probes that check each address. http and https expect 2xx or 3xx, and don't verify the
      certificate
  probePort:
    type: integer
    minimum: 0
    maximum: 65535
    default: 0
    description: TCP port that the probes connect to. 0 means 80 for http, and 443 for https
  probePath:
    type: string
    pattern: "^/[A-Za-z0-9/._~?&=%-]*$"
    expected: a path such as /healthz
    default: /healthz
    description: Path that the probes request. The default only checks the load balancer, not its backends
  probeHost:
    type: string
    pattern: "^(|([A-Za-z0-9-]{1,63}\\.)*[A-Za-z0-9-]{1,63})$"
    expected: a host name
    default: ""
    description: "Host header of the probes. Default: the first entry of names"
  probeTimeout:
    type: string
    pattern: "^([1-9]|10)s$"
    expected: a time from 1s to 10s
    default: 2s
    description: How long a probe waits for its answer
  database:
    type: string
    pattern: "^(|([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+\\]):[1-9][0-9]{0,4})$"
    expected: "{ address: SERVICE, via: proxy }, or host:port"
    default: ""
    description: >-
      Leave out a location whose nodes can't reach this database: { address: SERVICE, via: proxy } for the primary of a
      service, or the host:port of another server
  servers:
    type: array
    maxItems: 5
    items:
      type: string
      pattern: "^(([0-9]{1,3}\\.){3}[0-9]{1,3}|\\[[0-9A-Fa-f:]+\\])(:([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?$"
      expected: an IP address with or without a port, such as 192.0.2.53 or [2001:db8::53]:5353
    default: []
    examples: [[192.0.2.53]]
    description: DNS servers that accept dynamic updates (RFC 2136) for the zone. The first one that works is used
  zone:
    type: string
    pattern: "^(|([a-z0-9-]{1,63}\\.)*[a-z0-9-]{1,63})$"
    expected: a name in lower case without a dot at its end
    default: ""
    examples: [shop.example]
    description: DNS zone that contains the names. Required with servers
  keyName:
    type: string
    pattern: "^([A-Za-z0-9_-]{1,63}\\.)*[A-Za-z0-9_-]{0,63}$"
    expected: a key's name such as failover
    default: ""
    examples: [failover]
    description: Name of the TSIG key that signs the updates. Required with servers
  keyAlgorithm:
    type: string
    enum: [hmac-sha256, hmac-sha384, hmac-sha512]
    default: hmac-sha256
    description: Algorithm of the TSIG key that signs the updates
  secret:
    type: string
    secret: true
    default: ""
    examples: [c2VjcmV0IG9mIHRoZSBrZXk=]
    description: >-
      Credential for DNS updates. With servers, it is the TSIG key in base64, and with url the password. A command
      gets it as SHOAL_DNS_SECRET
  command:
    type: string
    pattern: "^(|/[A-Za-z0-9/._@+-]+)$"
    expected: an absolute path, without arguments
    default: ""
    description: Path of a program on each node that reads and replaces DNS records. Use it instead of servers
  url:
    type: string
    pattern: "^(|https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+\\])(:[0-9]{1,5})?(/[A-Za-z0-9/._~%-]*)?)$"
    expected: an http or https URL without credentials or a query
    default: ""
    description: URL of a webhook that reads and replaces DNS records. Use it instead of servers
  user:
    type: string
    pattern: "^[^:\\s]+$"
    expected: a user name without colons or spaces
    default: shoal
    description: User name for HTTP Basic authentication at the webhook. The password is in secret
  healthPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8353
    description: TCP port of /health and /metrics on 127.0.0.1

variables:
  unit: dns-failover-{{ service.name }}
  command: /usr/local/sbin/{{ unit }}
  config: /etc/shoal-dns-failover/{{ service.name }}
  program: "{{ config }}/program"
  python: /usr/bin/python3 -B -E -s -u {{ program }}/main.py
  monitor: http://127.0.0.1:{{ params.healthPort }}
  proxyStatus: "{{ service.proxyStatus[params.database] | default: '' }}"

steps:
  #include shared/python/supported-step.yaml name="dns-failover"
  - { id: dnspython, type: package, name: python3-dnspython, minVersion: "2.0" }
  - { id: user, type: user, name: dns-failover, system: true }
  - { id: config, type: directory, path: "{{ config }}" }
  - { id: program, type: directory, path: "{{ program }}" }
  #program kit_command kit_host kit_http kit_monitor hooks judge main provider publisher rfc2136 sites
  - id: command
    type: file
    path: "{{ command }}"
    mode: "0755"
    content: |
      #!/bin/sh
      exec {{ python }} "$@"
  - { id: members, type: file, path: "{{ config }}/members.json", template: members.json.liquid }
  - id: settings
    type: file
    path: "{{ config }}/settings.json"
    content: "{{ params | json }}"
    group: dns-failover
    mode: "0640"
    notify: restart
  - id: node
    type: file
    path: "{{ config }}/node.json"
    content: '{ "site": {{ node.site | json }}, "proxyStatus": "{{ proxyStatus }}" }'
    notify: restart
  # Only for new settings: a key that is revoked later must not block other changes on this node.
  - id: verify
    type: exec
    check: [grep, -qsxF, "{{ files.settings.digest }}", &verified "{{ config }}/verified"]
    command:
      - sh
      - -ec
      - |
        touch "$0"
        cp "$0" "$0.before"
        setpriv --reuid=dns-failover --regid=dns-failover --init-groups --reset-env \
          sh -ac 'eval "$(cat)"; exec "$0" verify' "$1" < "$3"
        echo "$2" > "$0"
      - *verified
      - "{{ command }}"
      - "{{ files.settings.digest }}"
      - "{{ facts.proxyFile | default: '/dev/null' }}"
    undo: [sh, -c, 'test ! -f "$0.before" || mv "$0.before" "$0"; test -s "$0" || rm -f "$0"', *verified]
    directory: /
    timeout: 3m
  - id: unit-file
    type: file
    path: /etc/systemd/system/{{ unit }}.service
    notify: restart
    content: |
      [Unit]
      Description=DNS failover for {{ params.service }} (Shoal)
      Wants=network-online.target
      After=network-online.target
      StartLimitIntervalSec=0

      [Service]
      User=dns-failover
      #include shared/systemd/proxy.liquid
      RuntimeDirectory={{ unit }}
      StateDirectory={{ unit }}
      ExecStart={{ python }} run
      NoNewPrivileges=yes
      Restart=always
      RestartSec=1s

      [Install]
      WantedBy=multi-user.target
  - { id: enable, type: unit, unit: "{{ unit }}.service", enabled: true }
  - { id: run, type: service }

process:
  unit: "{{ unit }}.service"

ports:
  - { name: health, port: "{{ params.healthPort }}", address: 127.0.0.1 }

health:
  url: "{{ monitor }}/health"

charts:
  - { title: Serving addresses, metric: dns_failover_serving_addresses, unit: addresses }
  - { title: Published addresses, metric: dns_failover_published_addresses, unit: addresses }

metrics:
  - { type: prometheus, url: "{{ monitor }}/metrics" }

logs:
  - { source: failover, unit: "{{ unit }}.service" }

reports:
  - name: sites
    description: Each location's addresses as each node sees them, and whether they are published
    command: ["{{ command }}", status, --json]
