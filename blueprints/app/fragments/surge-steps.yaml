# The second copy's unit is never enabled. The agent starts and stops it.
- id: surge-environment
  type: file
  path: "{{ config }}/surge-environment"
  content: "PORT={{ params.surgePort }}\n"
  when: params.surgePort > 0
- id: surge-unit
  type: file
  path: /etc/systemd/system/{{ surgeUnit }}
  template: unit.liquid
  when: params.surgePort > 0
- id: surge-settings
  type: dropin
  unit: "{{ surgeUnit }}"
  name: shoal
  notify: nothing
  content: |
    [Unit]
    Description=Second copy of {{ service.name }} during its restart (Shoal)
    CollectMode=inactive-or-failed

    [Service]
    EnvironmentFile={{ config }}/surge-environment
    RuntimeDirectory=
    #include fragments/own-files.liquid
  when: params.surgePort > 0
