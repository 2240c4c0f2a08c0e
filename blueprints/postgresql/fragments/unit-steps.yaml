- id: etcd-unit
  type: file
  path: /etc/systemd/system/{{ unit }}-etcd.service
  notify: restart
  content: |
    [Unit]
    Description=etcd of the database {{ service.name }} (Shoal)
    Wants=network-online.target
    After=network-online.target
    PartOf={{ unit }}.service
    StartLimitIntervalSec=0

    [Service]
    User=postgres
    ExecStart={{ command }} run-etcd
    SyslogIdentifier={{ unit }}-etcd
    # If it loses its majority while it stops, it can hang, and the others need its next start. Its log is on disk.
    TimeoutStopSec=5
    # It ends with 0 when it was removed from the members.
    Restart=on-failure
    RestartSec=2
    RestartForceExitStatus=SIGTERM SIGINT SIGHUP SIGPIPE

    [Install]
    WantedBy=multi-user.target
- id: tunnel-unit
  type: file
  path: /etc/systemd/system/{{ unit }}-tunnel.service
  notify: restart
  content: |
    [Unit]
    Description=TLS for the etcd of the database {{ service.name }} (Shoal)
    Wants=network-online.target
    After=network-online.target
    PartOf={{ unit }}.service
    ReloadPropagatedFrom={{ unit }}.service
    StartLimitIntervalSec=0

    [Service]
    User=postgres
    ExecStart=stunnel4 {{ config }}/stunnel.conf
    ExecReload=kill -HUP $MAINPID
    Restart=always

    [Install]
    WantedBy=multi-user.target
- id: monitor-unit
  type: file
  path: /etc/systemd/system/{{ unit }}-monitor.service
  notify: restart
  content: |
    [Unit]
    Description=Monitor of the database {{ service.name }} (Shoal)
    Wants=network-online.target
    After=network-online.target
    PartOf={{ unit }}.service
    StartLimitIntervalSec=0

    [Service]
    User=postgres
    ExecStart={{ command }} run-monitor
    # A thread that is blocked on the disk can't end, and the next monitor must report that disk.
    TimeoutStopSec=2
    Restart=always

    [Install]
    WantedBy=multi-user.target
- id: unit-file
  type: file
  path: /etc/systemd/system/{{ unit }}.service
  notify: restart
  content: |
    [Unit]
    Description=Database {{ service.name }}: PostgreSQL under Patroni (Shoal)
    Wants={{ unit }}-etcd.service {{ unit }}-tunnel.service {{ unit }}-monitor.service
    After={{ unit }}-etcd.service {{ unit }}-tunnel.service
    StartLimitIntervalSec=0

    [Service]
    User=postgres
    ExecStart={{ command }} run-patroni
    ExecReload=kill -HUP $MAINPID
    # A server that outlived Patroni would keep the port, and nobody would control it.
    KillMode=mixed
    TimeoutStopSec=120
    Restart=always
    RestartSec=2

    [Install]
    WantedBy=multi-user.target
- { id: enable-etcd, type: unit, unit: "{{ unit }}-etcd.service", enabled: true }
- { id: enable-tunnel, type: unit, unit: "{{ unit }}-tunnel.service", enabled: true }
- { id: enable-monitor, type: unit, unit: "{{ unit }}-monitor.service", enabled: true }
- { id: enable, type: unit, unit: "{{ unit }}.service", enabled: true }
