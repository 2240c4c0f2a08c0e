name: krakend
version: 1.8.0
kind: gateway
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
    description: >-
      Addresses to listen on: all addresses of the host, or only the address that the node uses in the cluster
  endpoints:
    type: array
    basic: true
    default: []
    description: API endpoints that the gateway serves. Each one calls one or more backends
    items:
      type: object
      required: [path, backends]
      additionalProperties: false
      properties:
        path:
          type: string
          pattern: "^(?!/__)(?=/)[^*?&%]*$"
          expected: &path >-
            a path such as /users/{id} that has no ?, & or %, and doesn't begin with /__. Only KrakenD Enterprise has the
            wildcard *
          description: Path that clients request. A placeholder such as {id} matches one segment
        method:
          type: string
          enum: [GET, POST, PUT, PATCH, DELETE]
          description: "HTTP method of the endpoint. Default: GET"
        backends:
          type: array
          minItems: 1
          description: Backends to call for each request. The responses of several backends are merged into one
          items:
            type: object
            required: [urlPattern]
            additionalProperties: false
            properties:
              urlPattern:
                { type: string, pattern: "^/", description: "Path at the backend, such as /v1/users/{id}" }
              service:
                type: string
                refersTo: call
                description: >-
                  Service of this cluster to call, instead of hosts. Calls are spread over its healthy instances.
                  Default: the gateway's service or hosts
              hosts:
                type: array
                minItems: 1
                items:
                  {
                    type: string,
                    pattern: '^(https?://)?[^\s/]+$',
                    expected: "an address such as http://10.0.0.5:8080",
                    mappedBy: hostServices,
                  }
                description: "Addresses of servers outside the cluster, used round robin"
              method:
                type: string
                enum: [GET, POST, PUT, PATCH, DELETE]
                description: "HTTP method of the call to the backend. Default: the endpoint's method"
              encoding:
                type: string
                enum: [json, safejson, fast-json, xml, rss, string, no-op]
                description: >-
                  Format of the backend's response. json (default) must be an object, and safejson can be any JSON. Only
                  no-op passes on a status other than 200 and 201
              group:
                type: string
                description: Key under which this backend's response is nested in the merged response
              allow:
                type: array
                items: { type: string }
                description: Fields of the backend's response to keep. All others are removed
              deny:
                type: array
                items: { type: string }
                description: Fields to remove from the backend's response
              maxRate:
                type: number
                minimum: 0
                description: Maximum number of calls per second to this backend, from all gateways together
              extra:
                type: object
                # The Community Edition ignores these, which leaves an endpoint open, or without its limit.
                propertyNames: &community
                  not:
                    pattern: "^(ai/.*|auth/(api-keys|aws-sigv4|basic|gcp|ntlm)|backend/(conditional|grpc|soap|static-filesystem)|governance/.*|grpc|modifier/(body-generator|jmespath|request-body-.*|response-body.*|response-headers)|qos/circuit-breaker/http|qos/ratelimit/(router/redis|service.*|tiered)|security/policies|server/.*|validation/response-json-schema|websocket|workflow)$"
                  expected: a setting of KrakenD's Community Edition, which would ignore this one of KrakenD Enterprise
                description: Additional KrakenD settings for the backend's extra_config
        timeout:
          type: string
          pattern: "^[0-9]+(ms|s|m)$"
          expected: "a length of time such as 800ms"
          description: "How long the endpoint may take to respond. Default: the gateway's timeout"
        cacheTtl:
          type: string
          pattern: "^[0-9]+(s|m|h)$"
          expected: "a length of time such as 60s"
          description: How long clients may cache the response
        outputEncoding:
          type: string
          enum: [json, negotiate, string, no-op, json-collection, xml]
          description: >-
            Format of the response to the client. no-op passes the backend's response on unchanged. Default: json
        inputHeaders:
          type: array
          items: { type: string }
          description: Headers that are passed on to backends, besides the Content-Type and Content-Length of a body
        inputQueryStrings:
          {
            type: array,
            items: { type: string },
            description: Query parameters that are passed on to backends; none are by default,
          }
        concurrentCalls:
          type: integer
          minimum: 1
          maximum: 5
          description: >-
            Number of identical calls to send to each backend in parallel. The first successful response is used
        rateLimit:
          type: object
          additionalProperties: false
          description: "Rate limit of this endpoint, for all gateways together. Default: the gateway's rateLimit"
          properties:
            maxRate:
              type: number
              minimum: 0
              description: Maximum number of requests per second from all clients together. 0 means no limit
            clientMaxRate:
              type: number
              minimum: 0
              description: Maximum number of requests per second from one client. 0 means no limit
            strategy:
              type: string
              enum: [ip, header, param]
              description: >-
                How clientMaxRate identifies a client: by its IP address, a header or a path parameter. Default: ip
            key:
              type: string
              description: Name of the header or path parameter that identifies a client
        extra:
          type: object
          propertyNames: *community
          description: Additional KrakenD settings for the endpoint's extra_config
  service:
    type: string
    basic: true
    refersTo: call
    default: ""
    description: Default service of this cluster to call, for backends that have no service or hosts of their own
  hosts:
    type: array
    basic: true
    items:
      type: string
      pattern: '^(https?://)?[^\s/]+$'
      expected: an address such as http://10.0.0.5:8080
      mappedBy: hostServices
    default: []
    description: Default addresses of servers outside the cluster, instead of service
  hostServices:
    type: object
    propertyNames:
      pattern: "^[a-z0-9][a-z0-9._-]{0,252}(:[0-9]{1,5})?$"
      expected: a host name in lower case, with or without a port, such as users.internal
    additionalProperties:
      type: object
      required: [service]
      additionalProperties: false
      properties:
        service: { type: string, description: Service of this cluster that gets the calls to this host }
        port:
          type: integer
          minimum: 1
          maximum: 65535
          description: "Port of the service to call. Default: its listenPort or port"
        ca:
          type: string
          pattern: "^(system|cluster|/[A-Za-z0-9/._@+-]+)$"
          expected: system, cluster, or the path of a PEM file
          description: >-
            CA that issued the service's certificate, if the host is written with https://. system (default) is the
            host's trust store, and cluster the cluster's CA
    default: {}
    examples: [{ users.internal: { service: users } }]
    description: >-
      Services by the host names that backends have in configuration or hosts. The service still gets that name as Host
      header, and its certificate is verified for it
  preferSite:
    type: boolean
    default: false
    description: >-
      For all services that service and hostServices name: call only the instances in the gateway's own location, while
      at least half of them are healthy
  configuration:
    type: object
    default: {}
    description: >-
      Settings in KrakenD's own format, such as a whole krakend.json. They override the other parameters, except
      that `endpoints` and `extra_config` are added to the generated ones
    # KrakenD ignores names of its first versions: a field in `blacklist` would be delivered.
    properties:
      version:
        anyOf: [{ const: 3 }]
        expected: 3 (migrate a configuration of KrakenD 1 before you use it)
      host: &host
        type: [array, "null"]
        items: { type: string, mappedBy: hostServices }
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
            endpoint: { not: { type: string, pattern: '\*' }, expected: *path }
            backend: &backends
              type: array
              items:
                type: object
                propertyNames:
                  allOf:
                    - { not: { const: blacklist }, expected: "`deny`, its name since KrakenD 2" }
                    - { not: { const: whitelist }, expected: "`allow`, its name since KrakenD 2" }
                properties:
                  host: *host
                  encoding:
                    not: { const: yaml }
                    expected: an encoding of KrakenD's Community Edition, which would read this one as json
                  extra_config: &extra
                    type: object
                    propertyNames:
                      allOf:
                        - *community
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
            - *community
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
    description: How long an endpoint may take to respond, unless it has its own timeout
  rateLimit:
    type: object
    additionalProperties: false
    properties:
      maxRate:
        type: number
        minimum: 0
        description: Maximum number of requests per second from all clients together. 0 means no limit
      clientMaxRate:
        type: number
        minimum: 0
        description: Maximum number of requests per second from one client. 0 means no limit
      strategy:
        type: string
        enum: [ip, header, param]
        description: >-
          How clientMaxRate identifies a client: by its IP address, a header or a path parameter. Default: ip
      key:
        type: string
        description: Name of the header or path parameter that identifies a client
    default: {}
    description: Rate limit for each endpoint that has none of its own. It is divided equally among the gateways
  trustedProxies:
    type: array
    items:
      type: string
      pattern: "^(?:(?:(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(?:\\.(?=[0-9])|(?![0-9.]))){4}(?:/(?:3[0-2]|[12]?[0-9]))?|(?=[0-9A-Fa-f:]*::|(?:[0-9A-Fa-f]+:){7}[0-9A-Fa-f])(?!.*::.*::|.*:::)(?:[0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f]{0,4}(?:/(?:12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$"
      expected: an address or a network such as 10.0.0.0/8
    uniqueItems: true
    default: []
    description: >-
      IP addresses and networks of proxies in front of this service, such as a CDN, whose X-Forwarded headers are
      trusted to identify the client. The service's load balancers in this cluster are always trusted
  gateways:
    type: integer
    minimum: 0
    maximum: 1000
    default: 0
    description: >-
      Number of gateways that the rate limits are divided by. With 0, Shoal counts the service's nodes, and restarts
      them one by one some minutes after that number changes
  tls:
    type: object
    dependentRequired: { certificate: [key] }
    additionalProperties: false
    properties:
      certificate:
        type: string
        pattern: "^/"
        expected: an absolute path
        description: Path of the certificate's PEM file on the host
      key:
        type: string
        pattern: "^/"
        expected: an absolute path
        description: Path of the private key's PEM file on the host. The user krakend must be able to read it
      minVersion:
        type: string
        enum: [TLS12, TLS13]
        description: "Oldest TLS version that clients can use. Default: TLS13"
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
    description: >-
      Paths that Shoal requests after each change, in addition to healthPath. If one fails, the change is rolled
      back
  maxShutdown:
    type: integer
    minimum: 1
    maximum: 60
    default: 15
    description: Seconds that requests in progress have to finish when the gateway stops
  logLevel:
    type: string
    enum: [DEBUG, INFO, WARNING, ERROR, CRITICAL]
    default: INFO
    description: Minimum severity of the lines in KrakenD's own log
  metricsPort:
    type: integer
    minimum: 0
    maximum: 65535
    default: 8090
    description: >-
      TCP port on 127.0.0.1 where the agent reads KrakenD's statistics (/__stats) every ten seconds. 0 turns them
      off
  schema:
    type: string
    pattern: '^(/[^\s]+)?$'
    expected: an absolute path
    default: ""
    description: Path of KrakenD's JSON Schema on the host. If set, a configuration with unknown keys is refused
  testRoutes:
    type: boolean
    default: true
    description: >-
      Check each new configuration for conflicting routes. This takes about a second, and runs in a separate network
      namespace
  version:
    type: string
    pattern: "^([0-9A-Za-z][0-9A-Za-z.+:~-]*)?$"
    expected: a Debian package's version
    default: ""
    description: >-
      Version of the package krakend to install. If empty, an installed version stays, and other hosts get the
      newest
  #include shared/systemd/own-unit-parameter.yaml name="krakend"
  limitNoFile:
    type: integer
    minimum: 1024
    maximum: 1048576
    default: 65536
    description: Maximum number of open files and connections (systemd's LimitNOFILE)
  environment:
    type: object
    additionalProperties: { type: string, pattern: '^[^\u0000]*$', expected: a text without NUL }
    propertyNames: { pattern: "^[A-Z_][A-Z0-9_]*$" }
    default: {}
    description: Additional environment variables for KrakenD. Their values can be secrets
  signingKey:
    type: string
    pattern: "^$"
    expected: "{ signingKey: NAME, public: true }"
    default: ""
    description: >-
      Signing key whose public keys are written to jwks.json next to krakend.json, for `jwk_local_path`. A change of
      the keys restarts the gateway
  protection:
    type: object
    properties:
      mode:
        type: string
        enum: ["off", enforce]
        description: "Whether headerTimeout and maxHeaderSize are enforced. KrakenD has no dry run. Default: off"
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
  address: "{% if params.listenOn == 'node' %}{{ node.listenAddress }}{% endif %}"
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
  # The package brings rsyslog, which would copy each access line into a file without a size limit.
  - { id: syslog-directory, type: directory, path: /etc/rsyslog.d, when: supervisor == 'systemd' }
  - id: syslog-rule
    type: file
    path: &rule /etc/rsyslog.d/10-shoal-{{ service.name }}.conf
    content: |
      :programname, isequal, "krakend" stop
    when: supervisor == 'systemd'
  - id: syslog
    type: exec
    check: [cmp, -s, *rule, &loaded "{{ service.directory }}/syslog-rule"]
    command:
      - sh
      - -c
      - 'if systemctl is-active --quiet rsyslog; then systemctl restart rsyslog; fi && cp "$0" "$1"'
      - *rule
      - *loaded
    when: supervisor == 'systemd'
  - id: package
    type: package
    name: krakend
    version: "{{ params.version }}"
    minVersion: "2.13"
    belowVersion: "3"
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
