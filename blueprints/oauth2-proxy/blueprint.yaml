# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: oauth2-proxy
version: 1.1.0
description: Logs users in by OpenID Connect, for the rule login of a load balancer
checks: checks.liquid

parameters:
  keycloak:
    type: string
    basic: true
    pattern: "^([A-Za-z0-9][A-Za-z0-9-]{0,62})?$"
    expected: a service's name
    default: ""
    description: A service with the blueprint keycloak, in which Shoal creates the client. For another provider, set issuer
  realm:
    type: string
    basic: true
    default: ""
    description: One of that service's realms
  issuer:
    type: string
    basic: true
    pattern: '^(https://[^\s?#]+)?$'
    expected: a URL with https, such as https://accounts.google.com
    default: ""
    examples: ["https://accounts.google.com"]
    description: Another provider, exactly as its tokens name it
  clientId:
    type: string
    basic: true
    default: ""
    examples: [wiki]
    description: The client that you registered at issuer
  clientSecret:
    type: string
    basic: true
    secret: true
    default: ""
    examples: [example]
    description: Its secret. With keycloak, Shoal creates one
  emailDomains:
    type: array
    basic: true
    maxItems: 100
    uniqueItems: true
    items:
      type: string
      pattern: '^(\*|\.?[a-z0-9][a-z0-9.-]{0,252})$'
      expected: a domain in lower case such as example.com, .example.com for all below it, or "*"
    default: []
    examples: [[example.com]]
    description: Required with issuer. Only users with an address in these domains get in; "*" for every account of the provider
  scopes:
    type: array
    uniqueItems: true
    items: { type: string, pattern: '^\S+$', expected: one scope without spaces }
    default: [email, profile]
    description: What issuer is asked for besides openid. Some providers need groups, or offline_access to refresh sessions
  groupsClaim:
    type: string
    minLength: 1
    default: groups
    description: The claim in which issuer lists a user's groups
  endpoints:
    type: object
    properties:
      authorization: &endpoint
        type: string
        pattern: '^https://\S+$'
        expected: a URL with https
        description: As in the provider's /.well-known/openid-configuration
      token: *endpoint
      jwks: *endpoint
      userinfo: *endpoint
    additionalProperties: false
    default: {}
    description: Those of issuer. Without them, the service only starts while it can reach the provider
  logoutUrl:
    type: string
    pattern: '^(https://\S+)?$'
    expected: a URL with https
    default: ""
    description: Called at /oauth2/sign_out to end the session at issuer too. {id_token} stands for the user's token
  ca:
    type: string
    pattern: '^(|[\s\S]*-----BEGIN CERTIFICATE[\s\S]+)$'
    expected: certificates in PEM
    default: ""
    description: Authorities to trust for the provider, besides the system's
  certificate:
    type: string
    default: ""
    description: Any certificate from the cluster's CA, to trust that CA for the provider. With keycloak, Shoal creates one
  cookieSecret:
    type: string
    secret: true
    default: ""
    examples: [sixteen-letters!]
    description: Encrypts the sessions; 16, 24 or 32 characters. If empty, Shoal creates one. A new value ends all sessions
  refreshAfter:
    type: string
    pattern: "^[1-9][0-9]{0,2}[sm]$"
    expected: a time such as 1m
    default: 1m
    description: How old a session can be before the provider is asked for the user and the groups again
  url:
    type: string
    pattern: '^https?://\S+\.(conda|tar\.gz)$'
    expected: the URL of a .conda or .tar.gz file
    default: https://github.com/oauth2-proxy/oauth2-proxy/releases/download/v7.15.6/oauth2-proxy-v7.15.6.linux-amd64.tar.gz
    description: A release of oauth2-proxy 7.15 or newer for the nodes' processor, a mirror of it, or a package from conda-forge
  sha256:
    type: string
    pattern: "^([0-9a-f]{64})?$"
    expected: 64 hexadecimal digits
    default: ""
    description: Checksum of the download. Leave it empty for the default release, also from a mirror
  binary:
    type: string
    pattern: "^(/[A-Za-z0-9_./-]+)?$"
    expected: an absolute path
    default: ""
    description: The program on each node, instead of a download; not below /home, /root or /tmp
  listenPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 4180
    description: TCP port for load balancers, on the node's address
  metricsPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 4181
    description: TCP port on 127.0.0.1, where the agent reads metrics

variables:
  unit: shoal-oauth2-proxy-{{ service.name }}.service
  config: /etc/shoal-oauth2-proxy/{{ service.name }}
  releases: /opt/shoal-oauth2-proxy/{{ service.name }}
  # Version 1.0.0 downloaded conda-forge's 7.15.1, and specs name mirrors of that file without a checksum.
  checksum: >-
    {%- if params.sha256 != '' %}{{ params.sha256 }}
    {%- elsif format == 'conda' %}8783036839c1f9ea9bf7225aa0c2ac33243628e574385eea63865077d99835f5
    {%- else %}91b3e86d9c2de679a516e6696704e3fd1acf67e8b8f7be77b618f086f72fb1f0{% endif %}
  release: "{{ releases }}/{{ checksum | slice: 0, 16 }}"
  format: "{% if params.binary == '' %}{{ params.url | split: '.' | last | replace: 'gz', 'tar.gz' }}{% endif %}"
  program: "{% if params.binary == '' %}{{ release }}/bin/oauth2-proxy{% else %}{{ params.binary }}{% endif %}"
  host: "{% if node.address contains ':' %}[{{ node.address }}]{% else %}{{ node.address }}{% endif %}"

steps:
  - id: supported
    type: file
    path: "{{ service.directory }}/requirements"
    content: "The blueprint oauth2-proxy needs the supervisor systemd.\n"
    validate: [sh, -c, 'test "$0" = systemd || { cat "$1"; exit 1; }', "{{ supervisor }}", "{{ staged }}"]
  - { id: user, type: user, name: oauth2-proxy, system: true }

  - { id: releases, type: directory, path: "{{ releases }}", when: format != '' }
  - { id: release, type: directory, path: "{{ release }}", when: format != '' }
  - id: download
    type: download
    url: "{{ params.url }}"
    sha256: "{{ checksum }}"
    path: "{{ release }}/download.{{ format }}"
    when: format != ''
  - { id: unzip, type: package, name: unzip, when: format == 'conda' }
  - { id: zstd, type: package, name: zstd, when: format == 'conda' }
  # A .conda file is a zip archive around a .tar.zst.
  - id: unpack-conda
    type: exec
    check: [test, -x, "{{ program }}"]
    command:
      - sh
      - -ec
      - |
        cd "$0" && install -d -m 755 bin
        unzip -p download.conda 'pkg-*.tar.zst' | zstd -dc | tar -xO bin/oauth2-proxy > partial
        chmod 755 partial && sync partial && mv partial bin/oauth2-proxy
      - "{{ release }}"
    undo: [rm, -rf, "{{ release }}/bin", "{{ release }}/partial"]
    when: format == 'conda'
  - id: unpack
    type: archive
    source: "{{ release }}/download.{{ format }}"
    path: "{{ release }}/bin"
    strip: 1
    when: format == 'tar.gz'

  - { id: directory, type: directory, path: "{{ config }}" }
  - id: authorities
    type: file
    path: "{{ config }}/ca.pem"
    content: |
      {{ params.ca }}
      {% if params.certificate != "" %}{{ certificates[params.certificate].ca }}{% endif %}
    owner: oauth2-proxy
    mode: "0400"
    notify: restart
  - id: config
    type: file
    path: "{{ config }}/oauth2-proxy.cfg"
    template: oauth2-proxy.cfg.liquid
    owner: oauth2-proxy
    mode: "0400"
    notify: restart
  - { id: unit, type: file, path: "/etc/systemd/system/{{ unit }}", template: unit.liquid, notify: restart }
  - { id: enable, type: unit, unit: "{{ unit }}", enabled: true }
  - id: run
    type: service
    validate:
      - sh
      - -c
      - |
        "$0" --version > /dev/null 2>&1 || {
          echo "$0 doesn't run on this host ($(uname -m)). Set url and sha256 to a release for it, or set binary."
          exit 1
        }
        exec "$0" --config "$1" --config-test
      - "{{ program }}"
      - "{{ config }}/oauth2-proxy.cfg"

process:
  unit: "{{ unit }}"

ports:
  - { name: login, port: "{{ params.listenPort }}", address: "{{ node.address }}" }
  - { name: metrics, port: "{{ params.metricsPort }}", address: 127.0.0.1 }

# It doesn't ask the provider, whose load balancer may need this service first.
health:
  url: http://{{ host }}:{{ params.listenPort }}/ping

# Without a log of requests, nothing shows whether the load balancers have stopped sending them.
drain: { settle: 5s }

charts:
  - { title: Requests in progress, metric: oauth2_proxy_requests_in_flight, unit: requests }

metrics:
  - { type: prometheus, url: "http://127.0.0.1:{{ params.metricsPort }}/metrics" }

logs:
  - { source: output, unit: "{{ unit }}", parser: logfmt }
