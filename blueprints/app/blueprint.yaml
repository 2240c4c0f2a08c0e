# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: app
version: 1.1.0
description: Runs your own program from a binary, an archive or a package, as a hardened systemd unit
checks: checks.liquid

parameters:
  #include shared/uploads/parameter.yaml insteadOf="url, sha256, urlHeaders, format"
  url:
    type: string
    basic: true
    pattern: '^(https?://\S+)?$'
    expected: an http or https URL
    default: ""
    examples: ["https://downloads.example/shop-1.0.tar.gz"]
    description: Where nodes download the program, or an archive with it
  sha256:
    type: string
    basic: true
    pattern: "^([0-9a-fA-F]{64})?$"
    expected: a SHA-256 of 64 hexadecimal digits
    default: ""
    examples: [9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08]
    description: Checksum of the download
  urlHeaders:
    type: object
    propertyNames: { pattern: "^[A-Za-z0-9_-]+$", expected: the name of an HTTP header }
    additionalProperties: { type: string }
    default: {}
    examples: [{ Accept: application/octet-stream }]
    description: Headers for the request to `url`; they can be secrets. After a redirect, other origins don't get them
  format:
    type: string
    enum: [auto, binary, tar, tar.gz, zip]
    default: auto
    description: What the download is; auto, by the ending of its name
  stripDirectory:
    type: boolean
    default: false
    description: Leave out the top directory of a tar archive, such as shop-1.0/
  package:
    type: string
    basic: true
    pattern: "^([A-Za-z0-9][A-Za-z0-9+._-]+)?$"
    expected: a package's name
    default: ""
    description: A package with the program, or with the runtime for a download
  packageVersion:
    type: string
    pattern: "^([0-9A-Za-z][0-9A-Za-z.+:~_^-]*)?$"
    expected: a package's version
    default: ""
    description: Exactly this version of the package; empty, any
  packages:
    type: array
    items: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9+._-]+$", expected: a package's name }
    uniqueItems: true
    maxItems: 100
    default: []
    examples: [[python3-venv, libpq5]]
    description: Packages that it needs, such as a runtime and libraries
  prepare:
    type: array
    items: { type: string, expected: "a text; put numbers in quotes" }
    expected: a list of the program and its arguments, such as [npm, ci]
    default: []
    examples: [[npm, ci]]
    description: Command that each node runs once in a new release's directory, while the old version serves
  prepareTimeout:
    type: string
    pattern: "^([1-9][0-9]{0,3}s|[1-9][0-9]{0,2}m|[1-9]h)$"
    expected: a length of time such as 90s, 5m or 1h
    default: 15m
    description: Time limit of `prepare`
  assetPaths:
    type: array
    items:
      type: string
      pattern: '^(\./)?\.?[\w@][\w.@+-]*(/\.?[\w@][\w.@+-]*)*/?$'
      expected: a directory in the release, such as dist/assets
    maxItems: 20
    default: []
    examples: [[dist/assets]]
    description: Directories with hashed files. Those of the previous release stay available in them
  command:
    type: array
    basic: true
    items: { type: string, expected: "a text; put numbers in quotes" }
    default: []
    examples: [[./bin/shop, serve]]
    description: Program and arguments. ./ is the directory of the download; empty, the downloaded binary
  tasksOnly:
    type: boolean
    default: false
    description: Run no process of its own, only the service's tasks
  environment:
    type: object
    basic: true
    propertyNames: { pattern: "^[A-Za-z_][A-Za-z0-9_]*$", expected: the name of an environment variable }
    # YAML would turn 1.10 into 1.1, and 007 into 7.
    additionalProperties: { type: string, expected: "a text; put numbers and booleans in quotes" }
    default: {}
    examples: [{ LOG_LEVEL: info }]
    description: Environment variables; they can be secrets
  files:
    type: object
    propertyNames:
      pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$"
      expected: a file name of letters, digits, '_', '.' and '-'
    additionalProperties: { type: string }
    default: {}
    examples: [{ shop.toml: "debug = false\n" }]
    description: "Files in /run/shoal-app/SERVICE, by name: a text, { secret: NAME }, or { certificate: NAME } for its chain and key"
  port:
    type: integer
    basic: true
    minimum: 0
    maximum: 65535
    default: 0
    examples: [8080]
    description: TCP port that the program listens on, which it gets as PORT; 0, none
  surgePort:
    type: integer
    minimum: 0
    maximum: 65535
    default: 0
    examples: [8081]
    description: A free TCP port for a second copy, which serves while the only instance restarts. With 0, no copy runs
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
  startTimeout:
    type: string
    pattern: "^([1-9][0-9]{0,3}s|[1-9][0-9]{0,2}m|[1-9]h)$"
    expected: a length of time such as 90s, 5m or 1h
    default: 1m
    description: A change is rolled back if the program isn't healthy within this time
  user:
    type: string
    pattern: "^([a-z_][a-z0-9_-]{0,31})?$"
    expected: a user's name of up to 32 characters
    default: ""
    description: The user that runs it, created if missing; empty, app-SERVICE
  writablePaths:
    type: array
    items:
      type: string
      pattern: '^(/(?!\.\.?(/|$))[\w.@+-]+)+$'
      expected: an absolute path of letters, digits and '_.@+-'
    default: []
    description: Existing directories that it can write to, besides /var/lib/shoal-app/SERVICE and a /tmp of its own
  memory:
    type: string
    pattern: "^([1-9][0-9]{0,8}[MG]iB)?$"
    expected: a size such as 512MiB or 2GiB
    default: ""
    description: Memory limit; empty, none
  reloadSignal:
    type: string
    enum: ["", SIGHUP, SIGUSR1, SIGUSR2]
    default: ""
    description: Signal for shoal service reload; empty, a reload is a restart
  stopSignal:
    type: string
    enum: [SIGTERM, SIGQUIT, SIGINT, SIGHUP, SIGUSR1, SIGUSR2, SIGWINCH]
    default: SIGTERM
    description: Signal for a graceful stop. The main process gets it first
  #include shared/systemd/stop-timeout.yaml
  signalAll:
    type: boolean
    default: false
    description: Send the stop signal to all of its processes at once
  logFormat:
    type: string
    enum: [logfmt, json, combined, plain]
    default: logfmt
    description: Format of its output. Lines in another format are kept without fields
  statusField:
    type: string
    default: ""
    description: With `logfmt` and `json`, lines with this field count as requests with that HTTP status
  secondsField:
    type: string
    minLength: 1
    default: duration
    description: The field with the response time in seconds

variables:
  unit: shoal-app-{{ service.name }}.service
  surgeUnit: shoal-surge-{{ service.name }}.service
  prepareUnit: shoal-prepare-{{ service.name }}.service
  unitFile: /etc/systemd/system/{{ unit }}
  account: "{% if params.user == '' %}app-{{ service.name }}{% else %}{{ params.user }}{% endif %}"
  config: /etc/shoal-app/{{ service.name }}
  home: /var/lib/shoal-app/{{ service.name }}
  releases: /opt/shoal-app/{{ service.name }}
  checksum: "{{ params.upload | split: ':' | last | default: params.sha256 | downcase }}"
  # The name of a release that is a single file.
  file: "{{ params.upload | split: '@' | first | default: service.name }}"
  # Another `prepare` makes another release, so that the running one stays as it is.
  release: |-
    {{ releases }}/{{ checksum | slice: 0, 16 }}
    {%- if params.prepare.size > 0 %}{{ params.prepare | json | append: account | sha256 | slice: 0, 8 }}{% endif -%}
  format: |-
    #include fragments/format.liquid
  program: |-
    {%- assign first = params.command | first | default: "" -%}
    {%- assign start = first | slice: 0, 2 -%}
    {%- if params.tasksOnly and format != "binary" -%}/bin/true
    {%- elsif first == "" -%}{{ release }}/files/{{ file }}
    {%- elsif start == "./" -%}{{ release }}/files/{{ first | slice: 2, 4096 }}
    {%- else -%}{{ first }}{%- endif -%}
  host: "{% if node.address contains ':' %}[{{ node.address }}]{% else %}{{ node.address }}{% endif %}"
  backslash: \
  #include shared/uploads/old-releases-variable.yaml

steps:
  - id: supported
    type: file
    path: "{{ service.directory }}/requirements"
    content: "The blueprint app needs the supervisor systemd.\n"
    validate: [sh, -c, 'test "$0" = systemd || { cat "$1"; exit 1; }', "{{ supervisor }}", "{{ staged }}"]
  - { id: user, type: user, name: "{{ account }}", system: true }

  - { id: presets, type: directory, path: /etc/systemd/system-preset, when: params.package != '' }
  # The package's own unit would start the program without its settings, and take its port.
  - id: preset
    type: file
    path: /etc/systemd/system-preset/10-shoal-app-{{ service.name }}.preset
    content: "disable {{ params.package }}.service\n"
    when: params.package != ''
  - id: package
    type: package
    name: "{{ params.package }}"
    version: "{{ params.packageVersion }}"
    when: params.package != ''
  - { id: packages, type: package, name: "{{ params.packages }}" }

  - id: old-releases
    type: exec
    check: [sh, -c, 'test -z "$({{ oldReleases }})"', "{{ releases }}", "{{ release }}", "{{ unitFile }}"]
    command:
      [sh, -c, "{{ oldReleases }} | xargs -r rm -rf", "{{ releases }}", "{{ release }}", "{{ unitFile }}"]
    # They can be downloaded again.
    undo: ["true"]
  - { id: releases, type: directory, path: "{{ releases }}", when: format != '' }
  - { id: release, type: directory, path: "{{ release }}", when: format != '' }
  - { id: directory, type: directory, path: "{{ release }}/files", when: format == 'binary' }
  - id: binary
    type: download
    upload: "{{ params.upload }}"
    headers: &headers |
      {% for header in params.urlHeaders %}{{ header[0] }}: {{ header[1] }}
      {% endfor %}
    url: "{{ params.url }}"
    sha256: "{{ params.sha256 }}"
    path: "{{ release }}/files/{{ file }}"
    mode: "0755"
    when: format == 'binary'
  - { id: unzip, type: package, name: unzip, when: format == 'zip' }
  - id: download
    type: download
    upload: "{{ params.upload }}"
    headers: *headers
    url: "{{ params.url }}"
    sha256: "{{ params.sha256 }}"
    path: "{{ release }}/download.{{ format }}"
    when: format != '' and format != 'binary'
  - id: unpack
    type: archive
    source: "{{ release }}/download.{{ format }}"
    path: "{{ release }}/files"
    notify: restart
    when: format != '' and format != 'binary' and params.stripDirectory == false
  - id: unpack-stripped
    type: archive
    source: "{{ release }}/download.{{ format }}"
    path: "{{ release }}/files"
    strip: 1
    notify: restart
    when: params.stripDirectory

  - { id: config, type: directory, path: "{{ config }}" }
  #include fragments/prepare-steps.yaml
  - { id: stop-script, type: file, path: "{{ config }}/stop.sh", template: stop.sh.liquid }
  - id: environment
    type: file
    path: "{{ config }}/environment"
    template: environment.liquid
    mode: "0600"
    notify: restart
  - id: files
    type: file
    path: "{{ config }}/files.sh"
    template: files.sh.liquid
    owner: "{{ account }}"
    mode: "0400"
    notify: restart
  - { id: unit, type: file, path: "{{ unitFile }}", template: unit.liquid, notify: restart }
  #include fragments/surge-steps.yaml
  - { id: enable, type: unit, unit: "{{ unit }}", enabled: true }
  - id: run
    type: service
    # The old process still serves. Bytes 18 and 19 of an ELF file name its processor.
    validate:
      - sh
      - -c
      - |
        refuse() { echo "$1"; exit 1; }
        bytes() { od -An -tx1 -j"$2" -N"$3" "$1" 2> /dev/null | tr -d ' '; }
        case $0 in /*) file=$0 ;; *) file=$(command -v "$0") || refuse "$0 isn't installed. Set \"package\", or write ./$0 for a downloaded file" ;; esac
        [ -e "$file" ] || [ ! -L "$file" ] || refuse "$file is a link to $(readlink -m "$file"), which this host doesn't have. Install it with \"packages\", or build with \"prepare\""
        [ -f "$file" ] || refuse "$file doesn't exist. The download has: $(ls "$2" 2> /dev/null | head -n 20 | tr '\n' ' ')"
        runuser -u "$1" -- test -x "$file" || refuse "$file isn't executable for the user $1"
        case $(bytes "$file" 0 4) in
        2321*)
          interpreter=$(head -c 256 "$file" | sed -n '1s/^#![[:blank:]]*\(\/[^[:blank:]]*\).*/\1/p')
          [ -e "${interpreter:-/}" ] || refuse "The first line of $file names $interpreter, which this host doesn't have. Install it with \"packages\". Create a virtualenv with \"prepare\", because it can't be moved" ;;
        7f454c46) [ "$(bytes "$file" 18 2)" = "$(bytes /bin/sh 18 2)" ] || refuse "$file is for another processor; this host has $(uname -m)" ;;
        *) refuse "$file is no program for Linux. For an archive, set \"format\"" ;;
        esac
      - "{{ program }}"
      - "{{ account }}"
      - "{{ release }}/files"

process:
  unit: "{{ unit }}"
  stopTimeout: "{{ params.stopTimeout }}"

tasks:
  version: [upload, sha256, package, packageVersion]
  before: unit
  # A run has its own copy of the files, at the same path. Those of the process go when it restarts.
  settings: |
    #include fragments/own-files.liquid
    #include fragments/sandbox.liquid prefix=""

ports:
  - { name: http, port: "{{ params.port }}" }
  - { name: surge, port: "{{ params.surgePort }}" }

# At the address that load balancers use: a program that only listens on 127.0.0.1 isn't healthy.
health:
  host: "{{ params.healthHost }}"
  url: "{% if params.port > 0 %}{% if params.healthPath == '' %}tcp{% else %}http{% endif %}://{{ host }}:{{ params.port }}{{ params.healthPath }}{% endif %}"
  deadline: "{{ params.startTimeout }}"

# Without a log of requests, nothing shows whether the load balancers have stopped sending them.
drain:
  settle: 5s
  from: environment
  surge: { unit: "{{ surgeUnit }}", port: "{{ params.surgePort }}", replaces: "{{ params.port }}" }

logs:
  - { source: surge, unit: "{{ surgeUnit }}", when: params.surgePort > 0 }
  - { source: output, unit: "{{ unit }}", when: params.logFormat == 'plain' }
  - source: output
    unit: "{{ unit }}"
    parser: combined
    traffic: { status: status }
    when: params.logFormat == 'combined'
  - {
      source: output,
      unit: "{{ unit }}",
      parser: logfmt,
      when: params.logFormat == 'logfmt' and params.statusField == '',
    }
  - {
      source: output,
      unit: "{{ unit }}",
      parser: json,
      when: params.logFormat == 'json' and params.statusField == '',
    }
  - source: output
    unit: "{{ unit }}"
    parser: logfmt
    traffic: &traffic { status: "{{ params.statusField }}", seconds: "{{ params.secondsField }}" }
    when: params.logFormat == 'logfmt' and params.statusField != ''
  - source: output
    unit: "{{ unit }}"
    parser: json
    traffic: *traffic
    when: params.logFormat == 'json' and params.statusField != ''
