- id: <<id>>
  type: exec
  check: [sh, "/etc/shoal-data/{{ service.name }}/guard", is-recorded]
  command: [sh, "/etc/shoal-data/{{ service.name }}/guard", record]
  undo: ["true"]
  timeout: 10m
  when: params.offSite.isGuarded
