name: krakend
version: 1.6.0
description: KrakenD API gateway (Community Edition)

parameters:
  listenPort:
    formerName: port
    basic: true
    type: integer
    minimum: 1
    maximum: 65535
    default: 8080
    description: TCP port to listen on
  listenOn:
    type: string
    basic: true
    enum: [all, node]
    default: all
    description: Listen on all addresses of the host, or only on the node's own (its gossip address)
  endpoints:
    type: array
    basic: true
    default: []
    description: What the gateway offers; each endpoint asks one or several backends
    items:
      type: object
      required: [path, backends]
      additionalProperties: false
      properties:
        path:
          type: string
          pattern: '^(?!/__)(?=/)[^*?&%]*(/\*)?$'
          expected: a path such as /users/{id} that has no ?, & or %, and doesn't begin with /__
          description: Path that clients ask for; {name} stands for any segment
        method:
          type: string
          enum: [GET, POST, PUT, PATCH, DELETE]
          description: Default GET
        backends:
          type: array
          minItems: 1
          description: What is asked for an answer; several answers are merged
          items:
            type: object
            required: [urlPattern]
            additionalProperties: false
            properties:
              urlPattern:
                { type: string, pattern: "^/", description: "Path at the backend, such as /v1/users/{id}" }
              hosts:
                type: array
                minItems: 1
                items:
                  {
                    type: string,
                    pattern: '^(https?://)?[^\s/]+$',
                    expected: "an address such as http://10.0.0.5:8080",
                  }
                description: Addresses that are asked in turn; default, the parameter `hosts`
              method:
                {
                  type: string,
                  enum: [GET, POST, PUT, PATCH, DELETE],
                  description: "Default: the endpoint's",
                }
              encoding:
                type: string
                enum: [json, safejson, fast-json, xml, rss, string, no-op, yaml]
                description: "Format of the backend's response. Default: json"
              group:
                { type: string, description: Name below which this backend's answer stands in the merged one }
              allow:
                {
                  type: array,
                  items: { type: string },
                  description: Only these fields of the answer are kept,
                }
              deny:
                { type: array, items: { type: string }, description: These fields of the answer are left out }
              maxRate:
                { type: number, minimum: 0, description: "Calls of this backend a second, over all gateways" }
              extra: { type: object, description: "More members of the backend's extra_config" }
        timeout:
          {
            type: string,
            pattern: "^[0-9]+(ms|s|m)$",
            expected: "a length of time such as 800ms",
            description: "Longest time for an answer; default, the parameter `timeout`",
          }
        cacheTtl:
          {
            type: string,
            pattern: "^[0-9]+(s|m|h)$",
            expected: "a length of time such as 60s",
            description: How long clients may cache the answer,
          }
        outputEncoding:
          {
            type: string,
            enum: [json, negotiate, string, no-op, json-collection, xml],
            description: "Default json; no-op passes the backend's answer on as it is",
          }
        inputHeaders:
          {
            type: array,
            items: { type: string },
            description: Headers that are passed on to backends; none are by default,
          }
        inputQueryStrings:
          {
            type: array,
            items: { type: string },
            description: Query parameters that are passed on to backends; none are by default,
          }
        concurrentCalls:
          {
            type: integer,
            minimum: 1,
            maximum: 5,
            description: Equal calls that are made at once; the first answer counts,
          }
        rateLimit:
          type: object
          additionalProperties: false
          description: "Over all gateways; default, the parameter `rateLimit`"
          properties:
            maxRate: { type: number, minimum: 0, description: "Requests a second; 0: no limit" }
            clientMaxRate:
              { type: number, minimum: 0, description: "Requests a second of each client; 0: no limit" }
            strategy:
              { type: string, enum: [ip, header, param], description: "What tells clients apart; default ip" }
            key: { type: string, description: Header or path parameter for `strategy` }
        extra: { type: object, description: "More members of the endpoint's extra_config" }
  hosts:
    type: array
    basic: true
    items:
      type: string
      pattern: '^(https?://)?[^\s/]+$'
      expected: an address such as http://10.0.0.5:8080
    default: []
    description: Backends' addresses for endpoints that don't name their own
  configuration:
    type: object
    default: {}
    description: Root members of KrakenD's own configuration. They win over what the other parameters make; `endpoints` and `extra_config` are added to theirs
    # KrakenD ignores names of its first versions: a field in `blacklist` would be delivered.
    properties:
      version:
        anyOf: [{ const: 3 }]
        expected: 3 (migrate a configuration of KrakenD 1 before you use it)
      endpoints:
        type: array
        items:
          type: object
          propertyNames:
            allOf:
              - { not: { const: headers_to_pass }, expected: "`input_headers`, its name since KrakenD 2" }
              - {
                  not: { const: querystring_params },
                  expected: "`input_query_strings`, its name since KrakenD 2",
                }
          properties:
            backend: &backends
              type: array
              items:
                type: object
                propertyNames:
                  allOf:
                    - { not: { const: blacklist }, expected: "`deny`, its name since KrakenD 2" }
                    - { not: { const: whitelist }, expected: "`allow`, its name since KrakenD 2" }
                properties:
                  extra_config: &extra
                    type: object
                    propertyNames:
                      allOf:
                        - {
                            not: { const: github.com/devopsfaith/krakend-ratelimit/juju/router },
                            expected: "`qos/ratelimit/router`, its name since KrakenD 2",
                          }
                        - {
                            not: { const: github.com/devopsfaith/krakend-ratelimit/juju/proxy },
                            expected: "`qos/ratelimit/proxy`, its name since KrakenD 2",
                          }
                    properties:
                      qos/ratelimit/router: &limit
                        type: object
                        propertyNames:
                          allOf:
                            - { not: { const: maxRate }, expected: "`max_rate`, its name since KrakenD 2" }
                            - {
                                not: { const: clientMaxRate },
                                expected: "`client_max_rate`, its name since KrakenD 2",
                              }
                      qos/ratelimit/proxy: *limit
            extra_config: *extra
      async_agent:
        type: array
        items:
          type: object
          properties: { backend: *backends }
      extra_config:
        type: object
        propertyNames:
          allOf:
            - {
                not: { const: github_com/luraproject/lura/router/gin },
                expected: "`router`, its name since KrakenD 2",
              }
            - {
                not: { const: github_com/devopsfaith/krakend-gologging },
                expected: "`telemetry/logging`, its name since KrakenD 2",
              }
            - {
                not: { const: github_com/devopsfaith/krakend-metrics },
                expected: "`telemetry/metrics`, its name since KrakenD 2",
              }
        properties:
          router:
            type: object
            properties:
              disable_health: { not: { const: true }, expected: "false, as Shoal checks the health page" }
  timeout:
    type: string
    pattern: "^[0-9]+(ms|s|m)$"
    expected: a length of time such as 2s
    default: 2s
    description: Longest time for the answer of an endpoint
  rateLimit:
    type: object
    additionalProperties: false
    properties:
      maxRate: { type: number, minimum: 0, description: "Requests a second; 0: no limit" }
      clientMaxRate:
        { type: number, minimum: 0, description: "Requests a second of each client; 0: no limit" }
      strategy:
        { type: string, enum: [ip, header, param], description: "What tells clients apart; default ip" }
      key: { type: string, description: Header or path parameter for `strategy` }
    default: {}
    description: Limit of each endpoint that has none of its own, over all gateways; each gateway gets its share
  trustedProxies:
    type: array
    items:
      type: string
      pattern: "^(?:(?:(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(?:\\.(?=[0-9])|(?![0-9.]))){4}(?:/(?:3[0-2]|[12]?[0-9]))?|(?=[0-9A-Fa-f:]*::|(?:[0-9A-Fa-f]+:){7}[0-9A-Fa-f])(?!.*::.*::|.*:::)(?:[0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f]{0,4}(?:/(?:12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$"
      expected: an address or a network such as 10.0.0.0/8
    uniqueItems: true
    default: []
    description: >-
      Addresses and networks of proxies before this service, besides its load balancers in this cluster: what they say of the client is believed, what others say is
      replaced (X-Forwarded-For, -Proto, -Host, -Port)
  gateways:
    type: integer
    minimum: 0
    maximum: 1000
    default: 0
    description: Number of gateways that share the rate limits; 0 follows the nodes that run this service, minutes after they changed and one node after another
  tls:
    type: object
    dependentRequired: { certificate: [key] }
    additionalProperties: false
    properties:
      certificate:
        { type: string, pattern: "^/", expected: an absolute path, description: PEM file on the host }
      key:
        {
          type: string,
          pattern: "^/",
          expected: an absolute path,
          description: PEM file on the host that the user krakend may read,
        }
      minVersion: { type: string, enum: [TLS12, TLS13], description: Default TLS13 }
    default: {}
    description: Serve TLS with this certificate and key; they are read when the gateway starts
  healthPath:
    type: string
    pattern: "^/[A-Za-z0-9/_.-]*$"
    default: /__health
    description: Path of KrakenD's health page; it isn't in the access log
  probes:
    type: array
    maxItems: 4
    items: { type: string, pattern: '^/\S*$', expected: a path }
    default: []
    description: Paths that must answer well after a change, beside the health page, before it counts as good
  maxShutdown:
    type: integer
    minimum: 1
    maximum: 60
    default: 15
    description: Seconds that requests under way get when the gateway is stopped
  logLevel:
    type: string
    enum: [DEBUG, INFO, WARNING, ERROR, CRITICAL]
    default: INFO
    description: Least level of KrakenD's own log lines
  metricsPort:
    type: integer
    minimum: 0
    maximum: 65535
    default: 8090
    description: Port on the loopback address for KrakenD's own statistics (/__stats), read every ten seconds; 0 leaves them off
  schema:
    type: string
    pattern: '^(/[^\s]+)?$'
    expected: an absolute path
    default: ""
    description: KrakenD's JSON Schema on the host; with it, unknown keys are refused as well
  testRoutes:
    type: boolean
    default: true
    description: Let the check register all routes too, which finds conflicting ones and takes a second; this runs in a network namespace of its own
  version:
    type: string
    pattern: "^([0-9A-Za-z][0-9A-Za-z.+:~-]*)?$"
    expected: a Debian package's version
    default: ""
    description: Version of the package krakend; empty takes what is installed, or the newest
  #include shared/systemd/own-unit-parameter.yaml name="krakend"
  limitNoFile:
    type: integer
    minimum: 1024
    maximum: 1048576
    default: 65536
    description: Files and connections that the process may have open
  environment:
    type: object
    additionalProperties: { type: string, pattern: '^[^\u0000]*$', expected: a text without NUL }
    propertyNames: { pattern: "^[A-Z_][A-Z0-9_]*$" }
    default: {}
    description: More environment variables of the process; they can be secrets
  signingKey:
    type: string
    pattern: "^$"
    expected: "{ signingKey: NAME, public: true }"
    default: ""
    description: Public keys to keep in jwks.json next to krakend.json, for `jwk_local_path`; a change restarts the gateway
  protection:
    type: object
    properties:
      mode: { type: string, enum: ["off", enforce], description: "KrakenD has no dry run. Default: off" }
      headerTimeout:
        type: string
        pattern: "^[1-9][0-9]{0,3}(ms|s|m)$"
        expected: a time such as 10s
        description: "How long a client may take to send a request's headers. Default: 10s"
      maxHeaderSize:
        type: string
        pattern: "^([1-9]|[12][0-9]|30)k$"
        expected: a size from 1k to 30k
        description: "Largest size of a request's URL and headers together. Default: 24k"
    additionalProperties: false
    default: {}
    description: Limits against slow clients and oversized headers. For requests per client, see rateLimit

checks: checks.liquid

# `configuration` wins over the other parameters, here as in KrakenD.
variables:
  # Proxies whose word about the client counts.
  trusted: "{{ params.configuration.extra_config.router.trusted_proxies | default: nil | concat: params.trustedProxies | concat: proxies | uniq | join: ' ' }}"
  environmentFile: "{{ service.directory }}/environment"
  address: "{% if params.listenOn == 'node' %}{{ node.address }}{% endif %}"
  listenIp: "{{ params.configuration.listen_ip | default: address }}"
  host: "{% if listenIp == '' or listenIp == '0.0.0.0' or listenIp == '::' %}127.0.0.1{% elsif listenIp contains ':' %}[{{ listenIp }}]{% else %}{{ listenIp }}{% endif %}"
  port: "{{ params.configuration.port | default: params.listenPort }}"
  tls: "{% if params.configuration.tls %}{% unless params.configuration.tls.disabled %}s{% endunless %}{% elsif params.tls.certificate %}s{% endif %}"
  origin: "http{{ tls }}://{{ host }}:{{ port }}"
  healthPath: "{{ params.configuration.extra_config.router.health_path | default: params.healthPath }}"
  # `:8090` and `0.0.0.0:8090` are all addresses, this one too.
  metricsAddress: "{{ params.configuration.extra_config['telemetry/metrics'].listen_address | default: '' | replace: '0.0.0.0:', ':' }}"
  defaultMetrics: ":{{ params.metricsPort }}"
  metricsHost: "{% assign first = metricsAddress | slice: 0 %}{% if first == '' or first == ':' %}127.0.0.1{% endif %}{{ metricsAddress | default: defaultMetrics }}"
  unit: &unit "{% if params.ownUnit %}shoal-krakend-{{ service.name }}{% else %}krakend{% endif %}.service"
  # Only under systemd does a step install it.
  ifMissing: >-
    {% if supervisor == 'systemd' %}exit 0{% else %}{ echo "krakend isn't installed. Get it from https://www.krakend.io"; exit 1; }{% endif %}
  configDirectory: "/etc/krakend{% if params.ownUnit %}-shoal-{{ service.name }}{% endif %}"
  config: "{% if supervisor == 'systemd' %}{{ configDirectory }}/krakend.json{% else %}{{ service.directory }}/krakend.json{% endif %}"

steps:
  # The package makes it too; here it is known before.
  - id: user
    type: user
    name: krakend
    system: true
    when: supervisor == 'systemd'
  #include shared/systemd/own-unit-steps.yaml name="krakend"
  - id: package
    type: package
    name: krakend
    version: "{{ params.version }}"
    hint: Add KrakenD's repository https://repo.krakend.io/apt to the host, or add its .deb file with "shoal package add"
    when: supervisor == 'systemd'
  - id: directory
    type: directory
    path: "{{ configDirectory }}"
    when: supervisor == 'systemd'
  # Between double quotes, systemd and the shell have the same rules.
  - id: environment
    type: file
    path: "{{ environmentFile }}"
    mode: "0600"
    content: |
      {% for variable in params.environment -%}
      {{ variable[0] }}="{{ variable[1] | replace: '\\', '\\\\' | replace: '"', '\\"' | replace: '$', '\\$' | replace: '`', '\\`' }}"
      {% endfor -%}
    notify: restart
  - id: dropin
    type: dropin
    unit: *unit
    name: shoal
    template: krakend.conf.liquid
    when: supervisor == 'systemd'
  - id: jwks
    type: file
    path: "{{ config | replace_last: 'krakend.json', 'jwks.json' }}"
    content: "{{ signingKeys[params.signingKey].jwks }}"
    validate: [test, -s, "{{ staged }}"]
    notify: restart
    when: params.signingKey != ""
  # KrakenD has no reload. Its user has to read the file, and nobody else: parameters may be secret.
  - id: config
    type: file
    path: "{{ config }}"
    template: krakend.json.liquid
    mode: "0600"
    owner: krakend
    validate: &check
      - sh
      - -c
      # Nothing is to be judged by before the package is there; the step itself asks again then.
      # `-t` serves all endpoints for a second, without their token checks: only in a network that nobody can reach.
      # KrakenD's schema refuses a host in `listen_address`, although the program takes one, so it gets a copy without.
      - |
        command -v krakend > /dev/null || {{ ifMissing }}
        alone=
        if [ -n "$2" ]; then
          for flags in --net '--map-root-user --net'; do
            if unshare $flags true 2> /dev/null; then alone="unshare $flags"; break; fi
          done
        fi
        [ -n "$3" ] || exec $alone krakend check -c "$1" ${alone:+-t}
        copy=$(mktemp -d) || exit
        trap 'rm -r "$copy"' EXIT
        sed -E 's/("listen_address": ?")[^"]*:/\1:/g' "$1" > "$copy/krakend.json"
        $alone krakend check -c "$copy/krakend.json" ${alone:+-t} -s "$3"
      - krakend
      - "{{ staged }}"
      - "{% if params.testRoutes %}-t{% endif %}"
      - "{{ params.schema }}"
    notify: restart
    when: supervisor == 'systemd'
  - id: own-config
    type: file
    path: "{{ config }}"
    template: krakend.json.liquid
    mode: "0600"
    validate: *check
    notify: restart
    when: supervisor == 'process'
  - id: unit
    type: unit
    unit: *unit
    enabled: true
    when: supervisor == 'systemd'
  - id: run
    type: service

process:
  unit: *unit
  command: [sh, -ac, '. "$1" && exec krakend run -c "$2"', krakend, "{{ environmentFile }}", "{{ config }}"]
  environment:
    USAGE_DISABLE: "1"
  stopSignal: SIGTERM
  # More than the most that `maxShutdown` may be.
  stopTimeout: 70s

ports:
  - name: http
    port: "{{ port }}"
    address: "{{ listenIp }}"
  - name: statistics
    port: "{{ params.metricsPort }}"
    address: 127.0.0.1
    when: supervisor == 'systemd'

replaces:
  - path: /etc/krakend/krakend.json
    keep: To keep its endpoints, give its content as the parameter configuration.
    when: supervisor == 'systemd' and params.ownUnit == false

# KrakenD's health page doesn't say that it is about to stop, so balancers have to know before it does.
drain:
  on: restart
  quiet: 1s
  timeout: 20s

follows:
  files: |
    {% if params.tls.certificate %}{{ params.tls.certificate }}
    {{ params.tls.key }}{% endif %}
  # It reads them at its start only.
  notify: restart

health:
  url: "{{ origin }}{{ healthPath }}"
  probes:
    - "{{ origin }}{{ params.probes[0] | default: healthPath }}"
    - "{{ origin }}{{ params.probes[1] | default: healthPath }}"
    - "{{ origin }}{{ params.probes[2] | default: healthPath }}"
    - "{{ origin }}{{ params.probes[3] | default: healthPath }}"
  interval: 2s
  healthyFor: 2s
  deadline: 15s

addresses: >-
  http{% if params.configuration.tls %}{% unless params.configuration.tls.disabled %}s{% endunless %}
  {%- elsif params.tls.certificate %}s{% endif %}://{{ host }}:{{ params.configuration.port | default: params.listenPort }}

charts:
  - { title: Requests, metric: requests_total, unit: requests }
  - { title: Errors, metric: errors_total, unit: errors }
  - { title: Heap, metric: heap_bytes, unit: bytes }
  - { title: Goroutines, metric: goroutines, unit: goroutines }

metrics:
  - type: krakend
    url: "http://{{ metricsHost }}/__stats"
    when: params.metricsPort > 0

logs:
  - source: access
    unit: *unit
    parser: krakend
    traffic: { status: status, seconds: seconds }
    when: supervisor == 'systemd'
  - source: access
    stdout: true
    parser: krakend
    traffic: { status: status, seconds: seconds }
    when: supervisor == 'process'
