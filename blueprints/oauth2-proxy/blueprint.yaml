# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: oauth2-proxy
version: 1.3.0
kind: login-proxy
description: Logs users in by OpenID Connect, for the rule login of a load balancer
checks: checks.liquid

parameters:
  keycloak:
    type: string
    basic: true
    pattern: "^([A-Za-z0-9][A-Za-z0-9-]{0,62})?$"
    expected: a service's name
    default: ""
    description: >-
      Name of the Keycloak service where users log in. Shoal creates a client there. For another provider, set
      issuer instead
  realm:
    type: string
    basic: true
    default: ""
    description: Keycloak realm that has the users. Required with keycloak
  issuer:
    type: string
    basic: true
    pattern: '^(https://[^\s?#]+)?$'
    expected: a URL with https, such as https://accounts.google.com
    default: ""
    examples: ["https://accounts.google.com"]
    description: Issuer URL of an OpenID Connect provider, exactly as in its tokens. Use it instead of keycloak
  clientId:
    type: string
    basic: true
    default: ""
    examples: [wiki]
    description: ID of the client that you registered at the provider. Required with issuer
  clientSecret:
    type: string
    basic: true
    secret: true
    default: ""
    examples: [example]
    description: Secret of the client that you registered at the provider. With keycloak, Shoal creates one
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
    description: Email domains whose users may log in. "*" admits every account of the provider. Required with issuer
  providerVerifiesEmail:
    type: boolean
    default: false
    description: Confirm that the provider always sends the claim email_verified, or that users can't change their address. Needed if emailDomains alone decides who gets in, except with Google
  allowUnverifiedEmail:
    type: boolean
    default: false
    description: Admit users whose address the provider marks as unverified, as Authentik does for everyone. emailDomains is then only safe if users can't change their address
  scopes:
    type: array
    uniqueItems: true
    items: { type: string, pattern: '^\S+$', expected: one scope without spaces }
    default: [email, profile]
    description: >-
      OAuth scopes to request in addition to openid. Some providers need groups, or offline_access to refresh
      sessions
  groupsClaim:
    type: string
    minLength: 1
    default: groups
    description: Name of the token claim that lists a user's groups
  endpoints:
    type: object
    properties:
      authorization: &endpoint
        type: string
        pattern: '^https://\S+$'
        expected: a URL with https
        description: URL of this endpoint, as listed in the provider's /.well-known/openid-configuration
      token: *endpoint
      jwks: *endpoint
      userinfo: *endpoint
    additionalProperties: false
    default: {}
    description: >-
      URLs of the provider's endpoints. Without them, oauth2-proxy looks them up at each start, and can't start
      while the provider is unreachable
  logoutUrl:
    type: string
    pattern: '^(https://\S+)?$'
    expected: a URL with https
    default: ""
    description: >-
      Provider's URL to call when a user signs out at /oauth2/sign_out, to end the session there too. {id_token} is
      replaced by the user's ID token
  ca:
    type: string
    pattern: '^(|[\s\S]*-----BEGIN CERTIFICATE[\s\S]+)$'
    expected: certificates in PEM
    default: ""
    description: CA certificates (PEM) to trust for connections to the provider, in addition to the system's
  certificate:
    type: string
    default: ""
    description: >-
      If the provider's certificate is from the cluster's CA, name any certificate of that CA here to trust it. With
      keycloak, Shoal creates one
  cookieSecret:
    type: string
    secret: true
    default: ""
    examples: [sixteen-letters!]
    description: >-
      Key that encrypts the session cookies, of 16, 24 or 32 characters. If empty, Shoal creates one. Changing it
      logs all users out
  refreshAfter:
    type: string
    pattern: "^[1-9][0-9]{0,2}[sm]$"
    expected: a time such as 1m
    default: 1m
    description: Age after which a session is refreshed at the provider, which also updates the user's groups
  url:
    type: string
    pattern: '^https?://\S+\.(conda|tar\.gz)$'
    expected: the URL of a .conda or .tar.gz file
    default: https://github.com/oauth2-proxy/oauth2-proxy/releases/download/v7.15.6/oauth2-proxy-v7.15.6.linux-amd64.tar.gz
    description: >-
      Download URL of oauth2-proxy 7.15 or newer for the nodes' architecture: a release archive, a mirror of it, or
      a package from conda-forge
  sha256:
    type: string
    pattern: "^([0-9a-f]{64})?$"
    expected: 64 hexadecimal digits
    default: ""
    description: >-
      SHA-256 checksum of the download. Leave it empty for the default release, even if that comes from a mirror
  binary:
    type: string
    pattern: "^(/[A-Za-z0-9_./-]+)?$"
    expected: an absolute path
    default: ""
    description: >-
      Path of an oauth2-proxy that is already installed on each node, instead of a download. It can't be below
      /home, /root or /tmp
  listenPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 4180
    description: TCP port that the load balancers connect to, on the node's address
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
  #include shared/host/listen-variables.yaml name="host"

steps:
  - id: supported
    type: file
    path: "{{ service.directory }}/requirements"
    content: "The blueprint oauth2-proxy needs the supervisor systemd.\n"
    validate: [sh, -c, 'test "$0" = systemd || { cat "$1"; exit 1; }', "{{ supervisor }}", "{{ staged }}"]
  - { id: user, type: user, name: oauth2-proxy, system: true, defaultHome: /nonexistent }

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
  - { name: login, port: "{{ params.listenPort }}", address: "{{ listenAddress }}" }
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
