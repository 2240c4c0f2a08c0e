- id: report-script
  type: file
  path: "{{ service.directory }}/exceeded-limits.mjs"
  template: exceeded-limits.mjs
- id: unit
  type: unit
  unit: "<<unit>>"
  enabled: true
  state: started
  when: supervisor == 'systemd'
- id: run
  type: service
  validate: [nginx, -t, -q, -p, "{{ prefix }}", -c, "{{ config }}"]
