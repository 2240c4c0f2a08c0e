# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: app
version: 1.3.0
kind: application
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
    description: URL from which each node downloads the program, or an archive that contains it. Needs `sha256`
  sha256:
    type: string
    basic: true
    pattern: "^([0-9a-fA-F]{64})?$"
    expected: a SHA-256 of 64 hexadecimal digits
    default: ""
    examples: [9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08]
    description: SHA-256 checksum of the file at `url`, as sha256sum prints it. Nodes refuse a download that doesn't match
  urlHeaders:
    type: object
    propertyNames: { pattern: "^[A-Za-z0-9_-]+$", expected: the name of an HTTP header }
    additionalProperties: { type: string }
    default: {}
    examples: [{ Accept: application/octet-stream }]
    description: HTTP headers for the request to `url`, such as Authorization. Values can be secrets. They aren't sent after a redirect to another host, port or protocol
  format:
    type: string
    enum: [auto, binary, tar, tar.gz, zip]
    default: auto
    description: File format of the download. With `auto`, the extension of its name decides
  stripDirectory:
    type: boolean
    default: false
    description: Unpack a tar archive without its top directory, such as shop-1.0/
  package:
    type: string
    basic: true
    pattern: "^([A-Za-z0-9][A-Za-z0-9+._-]+)?$"
    expected: a package's name
    default: ""
    description: Name of a system package that contains the program. For runtimes and libraries, use `packages`
  packageVersion:
    type: string
    pattern: "^([0-9A-Za-z][0-9A-Za-z.+:~_^-]*)?$"
    expected: a package's version
    default: ""
    description: Exact version of `package` to install. If empty, any version is accepted
  packages:
    type: array
    items: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9+._-]+$", expected: a package's name }
    uniqueItems: true
    maxItems: 100
    default: []
    examples: [[python3-venv, libpq5]]
    description: System packages to install before the program starts, such as its runtime and libraries
  packageServices:
    type: boolean
    default: false
    description: Let newly installed packages run their own services, such as memcached. By default, those are stopped and disabled
  prepare:
    type: array
    items: { type: string, expected: "a text; put numbers in quotes" }
    expected: a list of the program and its arguments, such as [npm, ci]
    default: []
    examples: [[npm, ci]]
    description: Command that installs dependencies or builds files. Each node runs it once in a new release's directory, while the old version still serves
  prepareTimeout:
    type: string
    pattern: "^([1-9][0-9]{0,3}s|[1-9][0-9]{0,2}m|[1-9]h)$"
    expected: a length of time such as 90s, 5m or 1h
    default: 15m
    description: How long the `prepare` command may run before the release fails
  assetPaths:
    type: array
    items:
      type: string
      pattern: '^(\./)?\.?[\w@][\w.@+-]*(/\.?[\w@][\w.@+-]*)*/?$'
      expected: a directory in the release, such as dist/assets
    maxItems: 20
    default: []
    examples: [[dist/assets]]
    description: Directories in the release that contain scripts and styles with hashed names. The previous release's files are copied into them, for pages that are still open
  scratchPaths:
    type: array
    items: &releasePath
      type: string
      pattern: '^\.?[\w@][\w.@+-]*(/\.?[\w@][\w.@+-]*)*$'
      expected: a directory in the release, such as tmp/cache, without a slash at the start or the end
    maxItems: 20
    default: []
    examples: [[tmp, log]]
    description: Directories in the release that the program may write to, for caches and temporary files. Each release and each node has its own
  dataPaths:
    type: array
    items: *releasePath
    maxItems: 20
    default: []
    examples: [[storage]]
    description: Directories in the release that the program may write to, and whose files stay across releases, such as users' uploads
  homeHasData:
    type: boolean
    default: false
    description: Protect the home directory, /var/lib/shoal-app/SERVICE, like `dataPaths`. It then has backups by default, and stays on one node
  sharedBy:
    type: string
    pattern: &serviceName "^([a-z][a-z0-9-]*)?$"
    expected: the name of a service
    default: ""
    examples: [uploads]
    description: Name of a service with the blueprint `files`, which then keeps `dataPaths` the same on all nodes. If empty, each node has its own files
  dataOf:
    type: string
    pattern: *serviceName
    expected: the name of a service
    default: ""
    description: Name of another application with the same user, whose `dataPaths` this one uses. `extends` sets it
  phpRoot:
    type: string
    pattern: '^(\.|[\w@][\w.@+-]*(/[\w@][\w.@+-]*)*)?$'
    expected: a directory in the release such as public, or . for the whole release
    default: ""
    examples: [public]
    description: Directory in the release that contains index.php. Shoal then serves it with Apache and php-fpm, and the service needs no `command`
  phpSessions:
    type: string
    enum: [local, shared]
    default: local
    description: Where an application with `phpRoot` keeps its sessions. With local files, load balancers keep each visitor on one node. Use shared if they are in a database or in Redis
  command:
    type: array
    basic: true
    items: { type: string, expected: "a text; put numbers in quotes" }
    default: []
    examples: [[./bin/shop, serve]]
    description: The program to start and its arguments, without a shell. Begin with ./ for a file in the release. Can be empty if the release is a single binary
  tasksOnly:
    type: boolean
    default: false
    description: Start no long-running process. The service then only runs its tasks
  environment:
    type: object
    basic: true
    propertyNames: { pattern: "^[A-Za-z_][A-Za-z0-9_]*$", expected: the name of an environment variable }
    # YAML would turn 1.10 into 1.1, and 007 into 7.
    additionalProperties: { type: string, expected: "a text; put numbers and booleans in quotes" }
    default: {}
    examples: [{ LOG_LEVEL: info }]
    description: Environment variables of the program, its tasks and `prepare`. Values can be secrets
  files:
    type: object
    propertyNames:
      pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$"
      expected: a file name of letters, digits, '_', '.' and '-'
    additionalProperties: { type: string }
    default: {}
    examples: [{ shop.toml: "debug = false\n" }]
    description: "Files to create in /run/shoal-app/SERVICE, by file name. Each is a text, { secret: NAME }, or { certificate: NAME } for a certificate's chain and key"
  port:
    type: integer
    basic: true
    minimum: 0
    maximum: 65535
    default: 0
    examples: [8080]
    description: TCP port that the program listens on. It gets the number in the variable PORT. Use 0 if it doesn't listen
  surgePort:
    type: integer
    minimum: 0
    maximum: 65535
    default: 0
    examples: [8081]
    description: Free TCP port for a temporary second copy of the program, which serves requests while the service's only instance restarts. With 0, no copy runs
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
    items: { type: string, expected: "a text; put numbers in quotes" }
    expected: a list of the program and its arguments, such as [node, check.js]
    default: []
    examples: [[./check]]
    description: Health check that runs every 5 seconds, with the program's user, variables and directories, and must exit with 0. `port` is still checked too
  #include shared/applications/health-timeout.yaml others="`healthCommand` gets at least 10s, and a rehearsed request at least 5s"
  startTimeout:
    type: string
    pattern: "^([1-9][0-9]{0,3}s|[1-9][0-9]{0,2}m|[1-9]h)$"
    expected: a length of time such as 90s, 5m or 1h
    default: 1m
    description: How long the program may take to become healthy before the change is rolled back
  #include shared/applications/restore.yaml
  user:
    type: string
    pattern: "^([a-z_][a-z0-9_-]{0,31})?$"
    expected: a user's name of up to 32 characters
    default: ""
    description: Linux user that runs the program, created if it doesn't exist. If empty, the user is app-SERVICE
  writablePaths:
    type: array
    items:
      type: string
      pattern: '^(/(?!\.\.?(/|$))[\w.@+-]+)+$'
      expected: an absolute path of letters, digits and '_.@+-'
    default: []
    description: Existing directories outside the release that the program may write to, besides /var/lib/shoal-app/SERVICE and its private /tmp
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
    description: Processor time that each instance may use, in cores, such as 1.5. With 0, there is no limit
  reloadSignal:
    type: string
    enum: ["", SIGHUP, SIGUSR1, SIGUSR2]
    default: ""
    description: Signal that `shoal service reload` sends to the program. If empty, that command restarts it
  stopSignal:
    type: string
    enum: [SIGTERM, SIGQUIT, SIGINT, SIGHUP, SIGUSR1, SIGUSR2, SIGWINCH]
    default: SIGTERM
    description: Signal that asks the program to stop gracefully. Its main process gets the signal before the child processes
  #include shared/systemd/stop-timeout.yaml
  #include shared/systemd/stream-grace.yaml
  signalAll:
    type: boolean
    default: false
    description: Send the stop signal to all of the program's processes at once. Use this if a wrapper doesn't pass the signal on
  logFormat:
    type: string
    enum: [logfmt, json, combined, plain]
    default: logfmt
    description: Format of the program's output, used to split log lines into searchable fields. Lines in another format are kept as plain text
  statusField:
    type: string
    default: ""
    description: Name of the log field with the HTTP status, if `logFormat` is `logfmt` or `json`. Lines with this field are counted as requests. If empty, none are
  secondsField:
    type: string
    minLength: 1
    default: duration
    description: Name of the log field with a request's response time in seconds. Only used with `statusField`
  #include shared/backups/data-parameters.yaml where="`dataPaths` and `writablePaths`"
  #include shared/backups/off-site-parameter.yaml

variables:
  unit: shoal-app-{{ service.name }}.service
  surgeUnit: shoal-surge-{{ service.name }}.service
  prepareUnit: shoal-prepare-{{ service.name }}.service
  checkUnit: shoal-check-{{ service.name }}.service
  unitFile: /etc/systemd/system/{{ unit }}
  # The same as `applicationUser`.
  account: |-
    {%- if params.user != '' -%}{{ params.user }}
    {%- elsif service.name.size <= 28 -%}app-{{ service.name }}
    {%- else -%}app-{{ service.name | slice: 0, 19 }}_{{ service.name | sha256 | slice: 0, 8 }}{%- endif -%}
  config: /etc/shoal-app/{{ service.name }}
  home: /var/lib/shoal-app/{{ service.name }}
  dataOwner: "{{ params.dataOf | default: service.name }}"
  data: /var/lib/shoal-data/{{ dataOwner }}
  # What no other service backs up.
  ownData: "{% if params.dataPaths.size > 0 and params.sharedBy == '' and params.dataOf == '' %}{{ data }}{% endif %}"
  dataFolders: "{% if ownData != '' %}{% for path in params.dataPaths %}{{ data }}/{{ path }} {% endfor %}{% endif %}"
  releases: /opt/shoal-app/{{ service.name }}
  checksum: "{{ params.upload | split: ':' | last | default: params.sha256 | downcase }}"
  # The name of a release that is a single file.
  file: "{{ params.upload | split: '@' | first | default: service.name }}"
  places: |-
    {%- if params.scratchPaths.size > 0 or params.dataPaths.size > 0 -%}
    {{ params.scratchPaths | json }}{{ params.dataPaths | json }}{{ data }}
    {%- endif -%}
  # Another preparation makes another release, so that the running one stays as it is.
  release: |-
    {{ releases }}/{{ checksum | slice: 0, 16 }}
    {%- if params.prepare.size > 0 or places != "" -%}
    {{ params.prepare | json | append: account | append: places | sha256 | slice: 0, 8 }}
    {%- endif -%}
  format: |-
    #include fragments/format.liquid
  program: |-
    {%- assign first = params.command | first | default: "" -%}
    {%- assign start = first | slice: 0, 2 -%}
    {%- if params.tasksOnly and format != "binary" -%}/bin/true
    {%- elsif params.phpRoot != "" -%}{{ config }}/php
    {%- elsif first == "" -%}{{ release }}/files/{{ file }}
    {%- elsif start == "./" -%}{{ release }}/files/{{ first | slice: 2, 4096 }}
    {%- else -%}{{ first }}{%- endif -%}
  #include shared/host/listen-variables.yaml name="host"
  backslash: \
  #include shared/uploads/old-releases-variable.yaml

steps:
  - id: supported
    type: file
    path: "{{ service.directory }}/requirements"
    content: "The blueprint app needs the supervisor systemd.\n"
    validate: [sh, -c, 'test "$0" = systemd || { cat "$1"; exit 1; }', "{{ supervisor }}", "{{ staged }}"]
  - id: user
    type: user
    name: "{{ account }}"
    system: true
    # Some programs look their home up in the user's entry. A worker may be the first service of its user.
    defaultHome: /var/lib/shoal-app/{{ dataOwner }}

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
    startUnits: &startUnits "{{ params.packageServices }}"
    when: params.package != ''
  # Before `packages`: those that need PHP would otherwise bring Apache's module for it.
  - { id: php-fpm, type: package, name: php-fpm, startUnits: false, when: &isPhp params.phpRoot != '' }
  - { id: php-apache, type: package, name: apache2-bin, when: *isPhp }
  - { id: php-types, type: package, name: media-types, when: *isPhp }
  - { id: packages, type: package, name: "{{ params.packages }}", startUnits: *startUnits }

  - id: old-releases
    type: exec
    check: [sh, -c, 'test -z "$({{ oldReleases }})"', "{{ releases }}", "{{ release }}", "{{ unitFile }}"]
    command:
      [sh, -c, "{{ oldReleases }} | xargs -r rm -rf", "{{ releases }}", "{{ release }}", "{{ unitFile }}"]
    # They can be downloaded again.
    undo: ["true"]
  # The files in it are readable for all, so this alone keeps other services out, also of earlier releases.
  - id: releases
    type: directory
    path: "{{ releases }}"
    mode: "0750"
    groupOf: "{{ account }}"
    when: format != ''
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
    normalize: true
    notify: restart
    when: format != '' and format != 'binary' and params.stripDirectory == false
  - id: unpack-stripped
    type: archive
    source: "{{ release }}/download.{{ format }}"
    path: "{{ release }}/files"
    strip: 1
    normalize: true
    notify: restart
    when: params.stripDirectory

  - { id: config, type: directory, path: "{{ config }}" }
  - id: writable-paths
    type: exec
    check: &havePaths
      - sh
      - -c
      - |
        for path in $0; do
          [ -e "$path" ] || { echo "writablePaths: $path doesn't exist on this node. Create it, or use dataPaths or scratchPaths for a directory in the release"; exit 1; }
        done
      - "{{ params.writablePaths | join: ' ' }}"
    command: *havePaths
    undo: ["true"]
    when: params.writablePaths.size > 0
  - id: shared-data
    type: wait
    command: ["/usr/local/sbin/files-{{ params.sharedBy }}", is-filled, "{{ dataOwner }}"]
    timeout: "{{ params.prepareTimeout }}"
    when: params.sharedBy != ''
  #include shared/backups/data-guard-steps.yaml unit="{{ unit }}"
  #include shared/backups/off-site-steps.yaml user="account" paths="ownData | split: ' ' | concat: params.writablePaths | push: home" folders="dataFolders | split: ' '" volumes="none" holdsBackups="false"
  #include shared/backups/data-record-step.yaml id="data"
  #include fragments/prepare-steps.yaml
  #include shared/backups/data-record-step.yaml id="new-data"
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
  - id: php-guard
    type: file
    path: "{{ config }}/guard.php"
    template: guard.php.liquid
    when: *isPhp
  - id: php-htaccess-script
    type: file
    path: "{{ config }}/htaccess.sh"
    template: htaccess.sh.liquid
    when: *isPhp
  - id: php-htaccess
    type: exec
    check: [test, -e, "{{ release }}/files/.shoal-htaccess-copied"]
    command: [bash, "{{ config }}/htaccess.sh", "{{ release }}/files"]
    # The copies go with their release.
    undo: ["true"]
    when: *isPhp
  - id: php-start
    type: file
    path: "{{ config }}/php"
    template: php.sh.liquid
    mode: "0755"
    notify: restart
    when: *isPhp
  - { id: unit, type: file, path: "{{ unitFile }}", template: unit.liquid, notify: restart }
  - id: check-unit
    type: file
    path: /etc/systemd/system/{{ checkUnit }}
    template: check-unit.liquid
    when: params.healthCommand.size > 0
  #include fragments/surge-steps.yaml
  - { id: enable, type: unit, unit: "{{ unit }}", enabled: true }
  #include shared/backups/off-site-timer-steps.yaml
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
        [ -z "$3" ] || [ -d "$2/$3" ] || refuse "phpRoot: the release has no directory $3. It has: $(ls "$2" | head -n 20 | tr '\n' ' ')"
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
      - "{{ params.phpRoot }}"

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
    #include fragments/scratch-paths.liquid

ports:
  - { name: http, port: "{{ params.port }}" }
  - { name: surge, port: "{{ params.surgePort }}" }

# At the address that load balancers use: a program that only listens on 127.0.0.1 isn't healthy.
health:
  host: "{{ params.healthHost }}"
  url: "{% if params.port > 0 %}{% if params.healthPath == '' %}tcp{% else %}http{% endif %}://{{ host }}:{{ params.port }}{{ params.healthPath }}{% endif %}"
  unit: "{% if params.healthCommand.size > 0 %}{{ checkUnit }}{% endif %}"
  timeout: "{{ params.healthTimeout }}"
  deadline: "{{ params.startTimeout }}"

# Without a log of requests, only the load balancers' confirmation shows that they have stopped sending them.
drain:
  settle: 5s
  minimum: 0s
  grace: "{{ params.streamGrace }}"
  from: environment
  checksNeeds: true
  surge: { unit: "{{ surgeUnit }}", port: "{{ params.surgePort }}", replaces: "{{ params.port }}" }

actions:
  #include shared/backups/off-site-drill.yaml

metrics:
  #include shared/backups/off-site-metrics.yaml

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
  #include shared/backups/off-site-logs.yaml
