# Debian's unit leaves nginx stopped after a crash, and after a boot at which a name couldn't be resolved.
- id: restart
  type: dropin
  unit: "<<unit>>"
  name: shoal
  content: |
    [Unit]
    StartLimitIntervalSec=0
    [Service]
    Restart=on-failure
    RestartSec=2s
    # The master process replaces a worker that ran out of memory.
    OOMPolicy=continue
  notify: nothing
  when: supervisor == 'systemd'
- id: package
  type: package
  name: nginx
  minVersion: "1.18"
  when: supervisor == 'systemd'
# They have whole URLs with their tokens, and nginx creates them readable for all. Rotations keep the mode.
- id: private-logs
  type: exec
  check: [sh, -c, 'open=$(find "$@" -type f -perm -o=r) && test -z "$open"', logs, "<<access>>", "<<error>>"]
  command:
    - sh
    - -ec
    - |
      for log; do [ -e "$log" ] || [ -L "$log" ] || install -m 640 -g adm /dev/null "$log"; done
      find "$@" -type f -perm -o=r -exec chgrp adm {} + -exec chmod o-r {} +
    - logs
    - "<<access>>"
    - "<<error>>"
  undo: ["true"]
  when: supervisor == 'systemd'
