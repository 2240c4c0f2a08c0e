#note Manifests only have the steps with exactly this condition if the service has backups by restic.
- id: off-site-python
  type: package
  name: python3
  minVersion: "3.10"
  hint: &withoutBackups >-
    The backups of {{ service.name }} need it. Add a source that has it, such as EPEL, or run "shoal package fetch".
    {%- if params.offSite.isLocal %} To do without backups, set "localBackups: false"{% endif %}
  when: params.offSite.url
- { id: off-site-authorities, type: package, name: ca-certificates, when: params.offSite.url }
- {
    id: off-site-restic,
    type: package,
    name: restic,
    minVersion: "0.12",
    hint: *withoutBackups,
    when: params.offSite.url,
  }
- {
    id: off-site-local,
    type: directory,
    path: "/var/backups/shoal-data/{{ service.name }}",
    mode: "0700",
    when: params.offSite.isLocal,
  }
- {
    id: off-site-home,
    type: directory,
    path: "/var/lib/shoal-off-site/{{ service.name }}",
    mode: "0700",
    when: params.offSite.url,
  }
- {
    id: off-site-config,
    type: directory,
    path: "/etc/shoal-off-site/{{ service.name }}",
    mode: "0700",
    when: params.offSite.url,
  }
- id: off-site-storage
  type: file
  path: /etc/shoal-off-site/{{ service.name }}/kit_storage.py
  when: params.offSite.url
  content: |
    #include shared/backups/kit_storage.py
- id: off-site-repository
  type: file
  path: /etc/shoal-off-site/{{ service.name }}/off_site_repository.py
  when: params.offSite.url
  content: |
    #include shared/backups/off_site_repository.py
- id: off-site-sqlite
  type: file
  path: /etc/shoal-off-site/{{ service.name }}/off_site_sqlite.py
  when: params.offSite.url
  content: |
    #include shared/backups/off_site_sqlite.py
- id: off-site-backup
  type: file
  path: /etc/shoal-off-site/{{ service.name }}/off_site_backup.py
  when: params.offSite.url
  content: |
    #include shared/backups/off_site_backup.py
- id: off-site-drill
  type: file
  path: /etc/shoal-off-site/{{ service.name }}/off_site_drill.py
  when: params.offSite.url
  content: |
    #include shared/backups/off_site_drill.py
- id: off-site-program
  type: file
  path: /etc/shoal-off-site/{{ service.name }}/off_site.py
  when: params.offSite.url
  content: |
    #include shared/backups/off_site.py
- id: off-site-settings
  type: file
  path: /etc/shoal-off-site/{{ service.name }}/settings.json
  mode: "0600"
  when: params.offSite.url
  content: |
    {%- assign none = "" | split: "," -%}
    {
      "service": {{ service.name | json }},
      "node": {{ node.name | json }},
      "home": "/var/lib/shoal-off-site/{{ service.name }}",
      "local": "/var/backups/shoal-data/{{ service.name }}",
      "guard": "/etc/shoal-data/{{ service.name }}/guard",
      "folders": {{ <<folders>> | json }},
      "offSite": {{ params.offSite | json }},
      "user": {{ <<user>> | json }},
      "paths": {{ <<paths>> | json }},
      "volumes": {{ <<volumes>> | json }},
      "holdsBackups": <<holdsBackups>>
    }
- id: off-site-command
  type: file
  path: /usr/local/sbin/off-site-{{ service.name }}
  mode: "0755"
  when: params.offSite.url
  content: |
    #!/bin/sh
    {%- if facts.proxyFile %}
    set -a && . "{{ facts.proxyFile }}" && set +a
    {%- endif %}
    exec /usr/bin/python3 -B -E -s -u /etc/shoal-off-site/{{ service.name }}/off_site.py "$@"
- id: off-site-data
  type: exec
  check: ["/usr/local/sbin/off-site-{{ service.name }}", is-prepared]
  command: ["/usr/local/sbin/off-site-{{ service.name }}", prepare]
  # What it has restored stays.
  undo: ["true"]
  timeout: 24h
  when: params.offSite.url
