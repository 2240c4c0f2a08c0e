# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: files
version: 1.4.0
kind: shared-folders
description: Folders that are the same on all nodes, either from the spec or written on any node and replicated by Syncthing
checks: checks.liquid

peers: { certificate: certificate }

parameters:
  certificate:
    type: string
    certificateFor: hostname
    default: ""
    examples: [{ certificate: files }]
    description: >-
      TLS certificate of the nodes, issued by the cluster's CA for the name in hostname. If empty, Shoal creates one
  hostname:
    type: string
    pattern: "^[a-z0-9][a-z0-9.-]{0,252}$"
    expected: a host name in lower case
    default: files.internal
    description: Host name in the service's certificate
  folders:
    type: object
    maxProperties: 50
    propertyNames:
      pattern: "^[a-z][a-z0-9-]{0,62}$"
      expected: a name of up to 63 characters from a-z, 0-9 and '-', starting with a letter
    additionalProperties:
      type: object
      properties:
        path:
          type: string
          pattern: '^(/(?!\.\.?(/|$))[A-Za-z0-9_@+=,.-]+)+$'
          expected: an absolute path such as /srv/pages, without spaces or a slash at the end
          description: Absolute path of the folder on each node
        owner:
          type: string
          pattern: "^[A-Za-z_][A-Za-z0-9_.-]{0,31}$"
          expected: a user's name
          description: "User who owns the folder. It must exist on each node, or be the user of an application. Default: root"
        group:
          type: string
          pattern: "^[A-Za-z_][A-Za-z0-9_.-]{0,31}$"
          expected: a group's name
          description: "Group that owns the folder. Default: the owner's group"
        mode:
          type: string
          pattern: "^[02]7[0-7]{2}$"
          expected: a mode in quotes, such as "0750"
          description: "Octal permissions of the folder itself, not of its files. Default: 0755"
        files:
          type: object
          propertyNames:
            pattern: '^(?!(.*/)?\.\.?(/|$))[^/\x00-\x1f]+(/[^/\x00-\x1f]+)*$'
            expected: a relative path without "..", such as css/site.css
          additionalProperties: { type: string }
          description: >-
            Text files of a versioned folder, as contents by relative path. They replace the archive's files of the
            same path
        archive:
          type: object
          properties:
            url:
              type: string
              pattern: '^(https?://[^\s/@]+|file://)/\S*$'
              expected: an http, https or file URL without user and password
              description: URL of the tar or zip archive
            sha256:
              type: string
              pattern: "^[0-9a-f]{64}$"
              expected: 64 characters from 0-9 and a-f
              description: SHA-256 checksum of the archive, as sha256sum prints it
            strip:
              type: integer
              minimum: 0
              maximum: 20
              description: "Number of leading directories to remove from each path in the archive. Default: 0"
          required: [url, sha256]
          additionalProperties: false
          description: Archive that each node downloads and unpacks as the content of a versioned folder
        shared:
          type: boolean
          description: >-
            Let programs write to the folder on any node, and copy their changes to the others. If false, the folder is
            versioned, and gets its content from files and archive. Default: false
        merge:
          type: boolean
          description: >-
            Accept a new node whose shared folder already has files, and copy those to all nodes. Default: false
        mayBeEmptied:
          type: boolean
          description: >-
            Replicate the deletion of all files of a shared folder without waiting for a confirmation, as a queue
            needs. Default: false
      required: [path]
      additionalProperties: false
    default: {}
    examples:
      [
        {
          pages: { path: /srv/pages, files: { index.html: Hello } },
          uploads: { path: /srv/uploads, shared: true },
        },
      ]
    description: >-
      Folders to keep the same on all nodes, by name. Removing an entry keeps the folder's files. Shoal adds one for each
      application that names this service in sharedBy
  createUsers:
    type: array
    items:
      { type: string, pattern: "^[a-z_][a-z0-9_-]{0,31}$", expected: a user's name of up to 32 characters }
    default: []
    description: System users to create if they don't exist. Shoal adds those of the applications that own a folder
  keepDeleted:
    type: string
    pattern: "^[1-9][0-9]{0,3}[mhd]$"
    expected: minutes, hours or days, such as 30d
    default: 30d
    description: Time for which nodes keep deleted and overwritten files of shared folders, so that you can restore them
  maxLag:
    type: string
    pattern: "^(([1-9][0-9]{1,2})s|[1-9]m|[1-5][0-9]m)$"
    expected: 10s to 999s, or 1m to 59m
    default: 20s
    description: Time without contact with the other nodes after which a node is unhealthy
  backupDirectory:
    type: string
    pattern: '^(/(?!\.\.?(/|$))[A-Za-z0-9_@+=,.-]+)+$'
    expected: an absolute path such as /mnt/backups, without spaces or a slash at the end
    default: /var/backups/shoal-files
    description: Folder for the backups of shared folders, preferably on other storage
  backupEvery:
    type: string
    pattern: "^[1-9][0-9]{0,3}[mhd]$"
    expected: minutes, hours or days, such as 12h
    default: 1d
    description: Time between scheduled backups. Each node makes its own
  backupsKept:
    type: integer
    minimum: 1
    maximum: 1000
    default: 7
    description: Number of backups that each node keeps. Older ones are deleted
  #include shared/backups/restore-parameter.yaml
  listenPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 22000
    description: TCP port on which Syncthing copies files between the nodes
  healthPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8384
    description: TCP port for health checks and metrics over HTTP (/health and /metrics)
  peerPort:
    type: integer
    minimum: 1024
    maximum: 65535
    default: 8385
    description: TCP port on which the service's nodes check and coordinate with each other
  #include shared/backups/off-site-parameter.yaml

variables:
  unit: files-{{ service.name }}
  command: /usr/local/sbin/files-{{ service.name }}
  config: /etc/shoal-files/{{ service.name }}
  program: "{{ config }}/program"
  home: /var/lib/shoal-files/{{ service.name }}
  #include shared/host/listen-variables.yaml name="host"
  monitor: http://{{ host }}:{{ params.healthPort }}
  # The folders belong to other users. So both programs can ignore permissions, but can write nowhere else.
  confined: |-
    User=shoal-files
    AmbientCapabilities=CAP_CHOWN CAP_DAC_OVERRIDE CAP_FOWNER
    CapabilityBoundingSet=CAP_CHOWN CAP_DAC_OVERRIDE CAP_FOWNER
    NoNewPrivileges=yes
    PrivateDevices=yes
    ProtectSystem=strict
    ProtectHome=read-only
    ProtectKernelTunables=yes
    ProtectControlGroups=yes
    ReadWritePaths={{ home }}/engine{% for folder in params.folders %}{% if folder[1].shared %} -{{ folder[1].path }}{% endif %}{% endfor %}
    Restart=always
    RestartSec=2

steps:
  #include shared/python/supported-step.yaml name="files"
  - { id: user, type: user, name: shoal-files, system: true, home: /var/lib/shoal-files }
  - { id: syncthing, type: package, name: syncthing, minVersion: "1.18" }

  - { id: home, type: directory, path: "{{ home }}" }
  - {
      id: engine,
      type: directory,
      path: "{{ home }}/engine",
      owner: shoal-files,
      group: shoal-files,
      mode: "0700",
    }
  - { id: config, type: directory, path: "{{ config }}" }
  - { id: program, type: directory, path: "{{ program }}" }
  #program kit_restore.py kit_storage.py
  #program drill.py kit_drill.py kit_expiry.py kit_room.py
  #program archives.py backups.py commands.py emptied.py hand_over.py judge.py kit_backups.py kit_command.py
  #program kit_host.py kit_http.py kit_monitor.py kit_peers.py main.py monitor.py prepare.py sets.py
  #program settings.py shared.py syncthing.py tree.py
  - { id: command, type: file, path: "{{ command }}", template: command.sh.liquid, mode: "0755" }
  - {
      id: settings,
      type: file,
      path: "{{ config }}/settings.json",
      template: settings.json.liquid,
      notify: restart,
    }

  # These are read each time that they are needed.
  - id: crl
    type: file
    path: "{{ config }}/crl.pem"
    content: "{{ certificates[params.certificate].crl | default: '' }}"
  - id: certificate
    type: file
    path: "{{ config }}/node.pem"
    content: "{{ certificates[params.certificate].chain }}{{ certificates[params.certificate].key }}"
    mode: "0600"
  - {
      id: authority,
      type: file,
      path: "{{ config }}/ca.pem",
      content: "{{ certificates[params.certificate].ca }}",
    }
  - { id: peers, type: file, path: "{{ config }}/peers.json", template: peers.json.liquid }
  - {
      id: current,
      type: file,
      path: "{{ config }}/current.json",
      template: current.json.liquid,
      mode: "0600",
    }

  #include shared/backups/drill-step.yaml
  #include shared/backups/off-site-steps.yaml user="'shoal-files'" paths="none | push: params.backupDirectory" folders="none" volumes="none" holdsBackups="true"
  - id: folders
    type: exec
    check: ["{{ command }}", is-prepared]
    command: ["{{ command }}", prepare]
    undo: ["{{ command }}", undo]
    timeout: 1h
  # It outlasts the disk of the folders and of the backups, so they don't start empty after that is lost.
  - id: had-data
    type: file
    path: "{{ config }}/had-data"
    content: |
      {% for folder in params.folders %}{% if folder[1].shared %}{{ folder[0] }} {% endif %}{% endfor %}

  - id: monitor-unit
    type: file
    path: /etc/systemd/system/{{ unit }}-monitor.service
    notify: restart
    content: |
      [Unit]
      Description=Monitor of the folders of {{ service.name }} (Shoal)
      After={{ unit }}.service
      PartOf={{ unit }}.service
      StartLimitIntervalSec=0

      [Service]
      ExecStart={{ command }} run-monitor
      {{ confined }}
      ReadWritePaths=-{{ params.backupDirectory }}

      [Install]
      WantedBy=multi-user.target
  - id: unit-file
    type: file
    path: /etc/systemd/system/{{ unit }}.service
    notify: restart
    content: |
      [Unit]
      Description=Folders of {{ service.name }}: Syncthing (Shoal)
      Wants=network-online.target {{ unit }}-monitor.service
      After=network-online.target remote-fs.target
      StartLimitIntervalSec=0

      [Service]
      ExecStart={{ command }} run-syncthing
      # Delivers what was written after the hand-over, or just before a shutdown.
      ExecStop=-{{ command }} flush
      {{ confined }}

      [Install]
      WantedBy=multi-user.target
  - { id: enable-monitor, type: unit, unit: "{{ unit }}-monitor.service", enabled: true }
  - { id: enable, type: unit, unit: "{{ unit }}.service", enabled: true }
  #include shared/backups/off-site-timer-steps.yaml
  - { id: run, type: service, validate: ["{{ command }}", load] }

process:
  unit: "{{ unit }}.service"

ports:
  - { name: syncthing, port: "{{ params.listenPort }}", address: "{{ listenAddress }}" }
  - { name: health, port: "{{ params.healthPort }}", address: "{{ listenAddress }}" }
  - { name: peers, port: "{{ params.peerPort }}", address: "{{ listenAddress }}" }

drain:
  handOver: ["{{ command }}", hand-over]
  # Programs use the folders directly, so there are no requests to wait for.
  quiet: 0s
  settle: 0s

health:
  url: "{{ monitor }}/health"
  probes: ["{{ monitor }}/provided/{{ files.current.digest }}"]
  deadline: 1m

charts:
  - { title: Files, metric: files_files, unit: files }
  - { title: Size, metric: files_bytes, unit: bytes }
  - { title: Not replicated yet, metric: files_missing_bytes, unit: bytes }
  - { title: Conflicts, metric: files_conflicts, unit: files }

metrics:
  - { type: prometheus, url: "{{ monitor }}/metrics" }
  #include shared/backups/off-site-metrics.yaml

logs:
  - { source: syncthing, unit: "{{ unit }}.service" }
  - { source: monitor, unit: "{{ unit }}-monitor.service" }
  #include shared/backups/off-site-logs.yaml

reports:
  - { name: status, description: The state of each folder, command: ["{{ command }}", status, --json] }
  - {
      name: peers,
      description: The lag and clock of each other node,
      command: ["{{ command }}", peers, --json],
    }
  - {
      name: problems,
      description: "Drift, and files that can't be replicated",
      command: ["{{ command }}", problems, --json],
    }
  - {
      name: conflicts,
      description: Files that were changed on two nodes,
      command: ["{{ command }}", conflicts, --json],
      from: one,
    }
  - {
      name: deleted,
      description: Deleted and overwritten files that can be restored,
      command: ["{{ command }}", deleted, --json],
      from: one,
      timeout: 2m,
    }
  - {
      name: backups,
      description: The backups that each node can read,
      command: ["{{ command }}", backups, --json],
    }

actions:
  #include shared/backups/drill-action.yaml
