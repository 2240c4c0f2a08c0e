# It has its own copies of variables and files, because the old version may restart meanwhile.
- id: prepare-environment
  type: file
  path: "{{ config }}/prepare-environment"
  template: environment.liquid
  mode: "0600"
  when: &prepares params.prepare.size > 0 or params.assetPaths.size > 0 or params.scratchPaths.size > 0 or params.dataPaths.size > 0
- id: prepare-files
  type: file
  path: "{{ config }}/prepare-files.sh"
  template: files.sh.liquid
  owner: "{{ account }}"
  mode: "0400"
  when: *prepares
- id: prepare-script
  type: file
  path: "{{ config }}/prepare"
  template: prepare.sh.liquid
  mode: "0755"
  when: *prepares
- id: prepare-unit
  type: file
  path: /etc/systemd/system/{{ prepareUnit }}
  template: prepare-unit.liquid
  when: *prepares
- id: prepare
  type: exec
  check: ["{{ config }}/prepare", check, "{{ release }}"]
  command: ["{{ config }}/prepare", start, "{{ release }}"]
  undo:
    [
      sh,
      -c,
      '{ systemctl stop "$0"; systemctl reset-failed "$0"; } 2> /dev/null || true',
      "{{ prepareUnit }}",
    ]
  timeout: "{{ params.prepareTimeout }}"
  when: *prepares
