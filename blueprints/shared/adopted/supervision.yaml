process:
  unit: "{{ params.unit }}"

drain:
  on: restart

health:
  url: "{{ params.health }}"
  probes: ["{{ params.probes | join: '\n' }}"]
  deadline: 15s
