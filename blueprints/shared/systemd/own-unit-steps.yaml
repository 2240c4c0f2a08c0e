#note For the parameter ownUnit, before the package's step. Needs the variable unit, and the template unit.liquid.
- id: presets
  type: directory
  path: /etc/systemd/system-preset
  when: &ownUnit supervisor == 'systemd' and params.ownUnit
# A new package's unit would start without its settings. A service that uses that unit enables it.
- id: preset
  type: file
  path: /etc/systemd/system-preset/10-shoal-<<name>>-{{ service.name }}.preset
  content: "disable <<name>>.service\n"
  when: *ownUnit
- id: own-unit
  type: file
  path: /etc/systemd/system/{{ unit }}
  template: unit.liquid
  notify: restart
  when: *ownUnit
