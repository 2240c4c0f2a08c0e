- id: off-site-unit
  type: file
  path: /etc/systemd/system/shoal-off-site-{{ service.name }}.service
  when: params.offSite.url
  content: |
    [Unit]
    Description=Backup of the files of {{ service.name }}, if one is due (Shoal)
    ConditionPathExists=/etc/shoal-off-site/{{ service.name }}/settings.json

    [Service]
    Type=oneshot
    ExecStart=-/usr/local/sbin/off-site-{{ service.name }} copy-if-due
    Nice=10
    CPUWeight=10
    LogLevelMax=notice
    SyslogLevel=notice
#note The agent knows this name, and stops the timer when the service no longer has it.
- id: off-site-timer
  type: file
  path: /etc/systemd/system/shoal-off-site-{{ service.name }}.timer
  when: params.offSite.url
  content: |
    [Unit]
    Description=Backups of the files of {{ service.name }} (Shoal)

    [Timer]
    OnActiveSec=30s
    OnUnitInactiveSec=1min
    AccuracySec=5s

    [Install]
    WantedBy=timers.target
- id: off-site-enable
  type: unit
  unit: shoal-off-site-{{ service.name }}.timer
  enabled: true
  state: started
  when: params.offSite.url
