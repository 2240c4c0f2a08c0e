name: krakend
version: 1.0.0
description: KrakenD API gateway (Community Edition)

parameters:
  port:
    type: integer
    minimum: 1
    maximum: 65535
    default: 8080
    description: TCP port to listen on
  listenOn:
    type: string
    enum: [all, node]
    default: all
    description: Listen on all addresses of the host, or only on the node's own (its gossip address)
  endpoints:
    type: array
    default: []
    description: What the gateway offers; each endpoint asks one or several backends
    items:
      type: object
      required: [path, backends]
      additionalProperties: false
      properties:
        path:
          type: string
          pattern: "^/([^_]|_[^_]|$)"
          expected: a path such as /users/{id} that doesn't begin with /__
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
              encoding: { type: string, description: "json (default), safejson, xml, string, no-op, ..." }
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
            maximum: 10,
            description: Equal calls that are made at once; the first answer counts,
          }
        rateLimit:
          type: object
          additionalProperties: false
          description: "Over all gateways; default, the parameter `rateLimit`"
          properties:
            maxRate: { type: number, minimum: 0, description: Requests a second }
            clientMaxRate: { type: number, minimum: 0, description: Requests a second of each client }
            strategy:
              { type: string, enum: [ip, header, param], description: "What tells clients apart; default ip" }
            key: { type: string, description: Header or path parameter for `strategy` }
        extra: { type: object, description: "More members of the endpoint's extra_config" }
  hosts:
    type: array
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
      maxRate: { type: number, minimum: 0, description: Requests a second }
      clientMaxRate: { type: number, minimum: 0, description: Requests a second of each client }
      strategy:
        { type: string, enum: [ip, header, param], description: "What tells clients apart; default ip" }
      key: { type: string, description: Header or path parameter for `strategy` }
    default: {}
    description: Limit of each endpoint that has none of its own, over all gateways; each gateway gets its share
  gateways:
    type: integer
    minimum: 0
    maximum: 1000
    default: 0
    description: Number of gateways that share the rate limits; 0 follows the nodes that run this service, minutes after they changed and one node after another
  tls:
    type: object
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
    description: Let the check register all routes too, which finds conflicting ones and takes a second
  version:
    type: string
    pattern: "^([0-9A-Za-z][0-9A-Za-z.+:~-]*)?$"
    expected: a Debian package's version
    default: ""
    description: Version of the package krakend; empty takes what is installed, or the newest
  limitNoFile:
    type: integer
    minimum: 1024
    maximum: 1048576
    default: 65536
    description: Files and connections that the process may have open
  environment:
    type: object
    additionalProperties:
      { type: string, pattern: '^[^"\\\n]*$', expected: a text without quotes and backslashes }
    propertyNames: { pattern: "^[A-Z_][A-Z0-9_]*$" }
    default: {}
    description: More environment variables of the process

variables:
  host: "{% if params.listenOn == 'node' %}{% if node.address contains ':' %}[{{ node.address }}]{% else %}{{ node.address }}{% endif %}{% else %}127.0.0.1{% endif %}"
  origin: "http{% if params.tls.certificate %}s{% endif %}://{{ host }}:{{ params.port }}"
  config: "{% if supervisor == 'systemd' %}/etc/krakend/krakend.json{% else %}{{ service.directory }}/krakend.json{% endif %}"

steps:
  # The package makes it too; here it is known before.
  - id: user
    type: user
    name: krakend
    system: true
    when: supervisor == 'systemd'
  - id: package
    type: package
    name: krakend
    version: "{{ params.version }}"
    when: supervisor == 'systemd'
  - id: directory
    type: directory
    path: /etc/krakend
    when: supervisor == 'systemd'
  - id: dropin
    type: dropin
    unit: krakend.service
    name: shoal
    template: krakend.conf.liquid
    when: supervisor == 'systemd'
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
      - 'command -v krakend > /dev/null || exit 0; exec krakend check -c "$1" ${2:+"$2"} ${3:+-s "$3"}'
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
    unit: krakend.service
    enabled: true
    when: supervisor == 'systemd'
  - id: run
    type: service

process:
  unit: krakend.service
  command: [krakend, run, -c, "{{ config }}"]
  environment:
    USAGE_DISABLE: "1"
  stopSignal: SIGTERM
  # More than the most that `maxShutdown` may be.
  stopTimeout: 70s

# KrakenD's health page doesn't say that it is about to stop, so balancers have to know before it does.
drain:
  on: restart
  quiet: 1s
  timeout: 20s

health:
  url: "{{ origin }}{{ params.healthPath }}"
  probes:
    - "{{ origin }}{{ params.probes[0] | default: params.healthPath }}"
    - "{{ origin }}{{ params.probes[1] | default: params.healthPath }}"
    - "{{ origin }}{{ params.probes[2] | default: params.healthPath }}"
    - "{{ origin }}{{ params.probes[3] | default: params.healthPath }}"
  interval: 2s
  healthyFor: 2s
  deadline: 15s

metrics:
  - type: krakend
    url: "http://127.0.0.1:{{ params.metricsPort }}/__stats"
    when: params.metricsPort > 0

logs:
  - source: access
    unit: krakend.service
    parser: krakend
    traffic: { status: status, seconds: seconds }
    when: supervisor == 'systemd'
  - source: access
    stdout: true
    parser: krakend
    traffic: { status: status, seconds: seconds }
    when: supervisor == 'process'
