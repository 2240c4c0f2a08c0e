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
