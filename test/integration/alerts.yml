# Tests of the alert rules, run by test/integration/alerts.test.ts: `promtool test rules test/integration/alerts.yml`.
# The series are as the controller and the agents export them, with one value per minute.

rule_files: [../../deploy/prometheus/shoal-alerts.yml]
evaluation_interval: 1m

tests:
  - name: all is well
    interval: 1m
    input_series:
      - { series: 'up{job="shoal-controller"}', values: "1x60" }
      - { series: 'shoal_nodes{status="ok"}', values: "3x60" }
      - { series: 'shoal_nodes{status="down"}', values: "0x60" }
      - { series: 'shoal_rollouts{status="failed"}', values: "2x60" }
      - { series: "shoal_gossip_key_waiting_for", values: "0x60" }
      - { series: 'shoal_license_status{status="active",tier="premium"}', values: "1x60" }
      - { series: 'shoal_license_status{status="expired",tier="premium"}', values: "0x60" }
      - { series: "shoal_license_covered_until_seconds", values: "1300000x60" }
      - { series: "shoal_license_problems", values: "0x60" }
      - { series: 'shoal_node_leases{state="active"}', values: "3x60" }
      - { series: 'shoal_node_leases{state="degraded"}', values: "0x60" }
      - { series: 'shoal_agent_link_up{instance="a"}', values: "1x60" }
      - { series: 'shoal_agent_spool_full{instance="a"}', values: "0x60" }
      - { series: 'shoal_agent_certificate_expiry_seconds{instance="a"}', values: "700000x60" }
      - { series: 'shoal_agent_sample{instance="a",metric="service.web.requests_per_s"}', values: "50x60" }
      - { series: 'shoal_agent_sample{instance="a",metric="service.web.error_rate"}', values: "0.05x60" }
      - { series: 'shoal_agent_sample{instance="a",metric="service.web.latency_p95_s"}', values: "0.3x60" }
      - {
          series: 'shoal_agent_sample{instance="a",metric="service.web.server.10.0.0.2:80.up"}',
          values: "1x60",
        }
      - { series: 'shoal_agent_sample{instance="a",metric="disk./.used_bytes"}', values: "89x60" }
      - { series: 'shoal_agent_sample{instance="a",metric="disk./.total_bytes"}', values: "100x60" }
      - { series: 'shoal_agent_sample{instance="a",metric="memory.used_bytes"}', values: "94x60" }
      - { series: 'shoal_agent_sample{instance="a",metric="memory.total_bytes"}', values: "100x60" }
    promql_expr_test:
      - expr: ALERTS
        eval_time: 1h
        exp_samples: []

  - name: requests fail or get slow, and a backend is down
    interval: 1m
    input_series:
      - {
          series: 'shoal_agent_sample{instance="a",metric="service.web.v2.requests_per_s"}',
          values: "50x120",
        }
      - {
          series: 'shoal_agent_sample{instance="a",metric="service.web.v2.error_rate"}',
          values: "0x60 0.2x60",
        }
      - {
          series: 'shoal_agent_sample{instance="a",metric="service.web.v2.latency_p95_s"}',
          values: "0.1x60 2x60",
        }
      - {
          series: 'shoal_agent_sample{instance="a",metric="service.web.v2.server.10.0.0.2:80.up"}',
          values: "1x60 0x60",
        }
      # Too few requests, and a service that was always slow.
      - { series: 'shoal_agent_sample{instance="a",metric="service.rare.requests_per_s"}', values: "0.1x120" }
      - { series: 'shoal_agent_sample{instance="a",metric="service.rare.error_rate"}', values: "1x120" }
      - { series: 'shoal_agent_sample{instance="a",metric="service.slow.requests_per_s"}', values: "50x120" }
      - { series: 'shoal_agent_sample{instance="a",metric="service.slow.latency_p95_s"}', values: "9x120" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 59m, exp_samples: [] }
    alert_rule_test:
      - alertname: ShoalErrorsHigh
        eval_time: 70m
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, service: web.v2 }
            exp_annotations:
              summary: 20% of requests to web.v2 fail on a
              description: 'See its error log: "shoal logs --service web.v2 --source error".'
      - alertname: ShoalLatencyHigh
        eval_time: 70m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, service: web.v2 }
            exp_annotations:
              summary: "web.v2 is slow on a: latency (p95) 2s"
              description: This is more than three times the usual latency in the hour before.
      - alertname: ShoalBackendDown
        eval_time: 70m
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, service: web.v2, backend: "10.0.0.2:80" }
            exp_annotations:
              summary: web.v2 on a reports its backend 10.0.0.2:80 as down
              description: Requests go to the other backends. "shoal status" shows the cause.

  - name: a node runs out of disk and memory
    interval: 1m
    input_series:
      - { series: 'shoal_agent_sample{instance="a",metric="disk./srv.used_bytes"}', values: "95x10" }
      - { series: 'shoal_agent_sample{instance="a",metric="disk./srv.total_bytes"}', values: "100x10" }
      - { series: 'shoal_agent_sample{instance="a",metric="memory.used_bytes"}', values: "96x10" }
      - { series: 'shoal_agent_sample{instance="a",metric="memory.total_bytes"}', values: "100x10" }
    alert_rule_test:
      - alertname: ShoalDiskNearlyFull
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, mount: /srv }
            exp_annotations:
              summary: The disk /srv of a is 95% full
              description: Delete files, or enlarge the disk.
      - alertname: ShoalMemoryNearlyFull
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: a uses 96% of its memory
              description: When it runs out, the kernel ends processes.

  - name: no license is no alert
    interval: 1m
    input_series:
      - { series: 'shoal_license_status{status="none",tier="free"}', values: "1x60" }
      - { series: 'shoal_license_status{status="expired",tier="free"}', values: "0x60" }
      - { series: "shoal_license_covered_until_seconds", values: "0x60" }
      - { series: "shoal_license_problems", values: "0x60" }
    promql_expr_test:
      - expr: ALERTS
        eval_time: 1h
        exp_samples: []

  - name: a license expires within 15 days
    interval: 1m
    input_series:
      # 15 days and an hour from the beginning.
      - { series: "shoal_license_covered_until_seconds", values: "1299600x130" }
    alert_rule_test:
      - { alertname: ShoalLicenseEnding, eval_time: 59m, exp_alerts: [] }
      - alertname: ShoalLicenseEnding
        eval_time: 2h
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The license expires in 14d 23h 0m 0s
              description: 'Get a new one from the vendor and install it: "shoal license install FILE". Nothing restarts.'

  - name: a license expires after an hour, and its grace period after another
    interval: 1m
    input_series:
      - { series: "shoal_license_covered_until_seconds", values: "3600x180" }
      - { series: "shoal_license_problems", values: "0x180" }
      - { series: 'shoal_license_status{status="expiring",tier="premium"}', values: "1x59 0x60 stale" }
      - { series: 'shoal_license_status{status="grace",tier="premium"}', values: "0x59 1x60 stale" }
      - { series: 'shoal_license_status{status="expired",tier="premium"}', values: "0x120 stale" }
      - { series: 'shoal_license_status{status="expired",tier="free"}', values: "_x121 1x60" }
    promql_expr_test:
      - expr: ALERTS
        eval_time: 58m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalLicenseEnding",alertstate="firing",severity="warning"}'
            value: 1
      - expr: ALERTS
        eval_time: 90m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalLicenseEnded",alertstate="firing",severity="critical",status="grace",tier="premium"}'
            value: 1
      - expr: ALERTS
        eval_time: 150m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalLicenseEnded",alertstate="firing",severity="critical",status="expired",tier="free"}'
            value: 1

  - name: a license expires soon, and the next one is installed
    interval: 1m
    input_series:
      - { series: "shoal_license_expires_seconds", values: "86400x60" }
      - { series: "shoal_license_covered_until_seconds", values: "31536000x60" }
    promql_expr_test:
      - expr: ALERTS
        eval_time: 1h
        exp_samples: []

  - name: the only license is refused after ten minutes
    interval: 1m
    input_series:
      - { series: "shoal_license_problems", values: "0x9 1x60" }
      - { series: 'shoal_license_status{status="active",tier="premium"}', values: "1x9 stale" }
      - { series: 'shoal_license_status{status="refused",tier="free"}', values: "_x9 1x60" }
    promql_expr_test:
      - expr: ALERTS
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalLicenseRefused",alertstate="firing",severity="critical",status="refused",tier="free"}'
            value: 1

  - name: most problems must last for a while
    interval: 1m
    input_series:
      - { series: 'shoal_nodes{status="down"}', values: "0x9 2x60" }
      - { series: 'shoal_nodes{status="unhealthy"}', values: "0x9 1x60" }
      - { series: 'shoal_nodes{status="unreachable"}', values: "0x9 1x60" }
      - { series: "shoal_gossip_key_waiting_for", values: "0x9 1x60" }
      - { series: "shoal_license_problems", values: "0x9 1x60" }
      - { series: 'shoal_node_leases{state="degraded"}', values: "0x9 1x60" }
      - { series: 'up{job="shoal-controller",instance="c"}', values: "1x9 0x60" }
      - { series: 'shoal_agent_link_up{instance="a"}', values: "1x9 0x60" }
      - { series: 'shoal_agent_spool_full{instance="a"}', values: "0x9 1x60" }
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 13m
        exp_samples:
          - { labels: '{alertname="ShoalNodeDown"}', value: 1 }
          - { labels: '{alertname="ShoalNodeFailed"}', value: 1 }
          - { labels: '{alertname="ShoalLeaseDegraded"}', value: 1 }
          - { labels: '{alertname="ShoalAgentSpoolFull"}', value: 1 }
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 16m
        exp_samples:
          - { labels: '{alertname="ShoalNodeDown"}', value: 1 }
          - { labels: '{alertname="ShoalNodeFailed"}', value: 1 }
          - { labels: '{alertname="ShoalLeaseDegraded"}', value: 1 }
          - { labels: '{alertname="ShoalAgentSpoolFull"}', value: 1 }
          - { labels: '{alertname="ShoalLicenseProblem"}', value: 1 }
          - { labels: '{alertname="ShoalControllerAbsent"}', value: 1 }
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - { labels: "{}", value: 9 }
    alert_rule_test:
      - alertname: ShoalNodeDown
        eval_time: 13m
        exp_alerts:
          - exp_labels: { severity: critical, status: down }
            exp_annotations:
              summary: 2 node(s) down
              description: 'The other nodes and the controller can''t reach them. To list them: "shoal node ls".'
      - { alertname: ShoalNodeUnreachable, eval_time: 19m, exp_alerts: [] }
      - alertname: ShoalNodeUnreachable
        eval_time: 21m
        exp_alerts:
          - exp_labels: { severity: warning, status: unreachable }
            exp_annotations:
              summary: 1 node(s) not connected to the controller
              description: Their services keep running, but changes wait until they reconnect.
      - alertname: ShoalAgentLinkDown
        eval_time: 21m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: The agent on a isn't connected to the controller }
      - { alertname: ShoalGossipKeyRotationStuck, eval_time: 39m, exp_alerts: [] }

  - name: a rollout that fails, and ten minutes later
    interval: 1m
    input_series:
      - { series: 'shoal_rollouts{status="failed"}', values: "2x20 3x60" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 20m, exp_samples: [] }
      - expr: ALERTS
        eval_time: 22m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalRolloutFailed",alertstate="firing",severity="warning",status="failed"}'
            value: 1
      - { expr: ALERTS, eval_time: 40m, exp_samples: [] }

  - name: an export that is behind, and then loses data
    interval: 1m
    input_series:
      - { series: shoal_export_backlog_seconds, values: "0+60x20 0x40" }
      - { series: shoal_export_dropped_total, values: "0x60" }
      - { series: shoal_export_gaps_total, values: "0x20 1x40" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 10m, exp_samples: [] }
      - expr: ALERTS
        eval_time: 18m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalExportBehind",alertstate="firing",severity="warning"}'
            value: 1
      - expr: ALERTS
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalExportLosesData",alertstate="firing",severity="warning"}'
            value: 1
      - { expr: ALERTS, eval_time: 50m, exp_samples: [] }

  - name: a damaged audit log, then a syslog outage
    interval: 1m
    input_series:
      - { series: shoal_audit_problems, values: "1x10 0x40" }
      - { series: shoal_audit_syslog_pending, values: "0x10 3x40" }
    promql_expr_test:
      - expr: ALERTS
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalAuditLogDamaged",alertstate="firing",severity="critical"}'
            value: 1
      - expr: ALERTS
        eval_time: 45m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalAuditSyslogBehind",alertstate="firing",severity="warning"}'
            value: 1

  - name: backups that keep failing
    interval: 1m
    input_series:
      - { series: shoal_backup_failing, values: "1x10 0x10 1x40" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 40m, exp_samples: [] }
      - expr: ALERTS
        eval_time: 55m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalBackupFailing",alertstate="firing",severity="warning"}'
            value: 1

  - name: single sign-on that keeps failing
    interval: 1m
    input_series:
      - { series: shoal_sso_failing, values: "1x2 0x2 1x10" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 8m, exp_samples: [] }
      - expr: ALERTS
        eval_time: 13m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalSingleSignOnFailing",alertstate="firing",severity="warning"}'
            value: 1

  - name: an API token expires, and the console's certificate is half replaced for a minute, then for good
    interval: 1m
    input_series:
      - { series: shoal_api_tokens_expiring, values: "0x10 1x20" }
      - { series: shoal_console_certificate_problems, values: "1x1 0x8 1x20" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 1m, exp_samples: [] }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 25m, exp_samples: [{ value: 2 }] }

  - name: maintenance that fails again when it is repeated
    interval: 1m
    input_series:
      - { series: 'shoal_maintenance{status="failed"}', values: "1x90 0x5 1x90" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 80m, exp_samples: [] }
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 93m, exp_samples: [] }
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 170m, exp_samples: [] }
      - expr: ALERTS
        eval_time: 100m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalMaintenanceFailed",alertstate="firing",status="failed",severity="warning"}'
            value: 1

  # Evaluating the whole week would take half a minute.
  - name: hosts that need a reboot, before a week has passed
    interval: 1m
    input_series:
      - { series: 'shoal_nodes_outdated{needs="reboot"}', values: "0x10 2x10" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 5m, exp_samples: [] }
      - expr: ALERTS
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalHostsOutdated",alertstate="pending",needs="reboot",severity="warning"}'
            value: 1

  - name: a second controller on standby
    interval: 1m
    input_series:
      - { series: 'shoal_controller_on_hold{instance="old"}', values: "0x10 1x10" }
      - { series: 'shoal_controller_standby{instance="old"}', values: "0x10 1x10" }
      - { series: 'shoal_controller_standby{instance="new"}', values: "0x21" }
      - { series: 'shoal_controller_duplicates{instance="new"}', values: "0x10 1x10" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 10m, exp_samples: [] }
      - expr: ALERTS
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalControllerOnHold",alertstate="firing",instance="old",severity="critical"}'
            value: 1
          - labels: 'ALERTS{alertname="ShoalTwoControllers",alertstate="firing",instance="old",severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="ShoalTwoControllers",alertstate="firing",instance="new",severity="warning"}'
            value: 1

  - name: a slow clock, blocked UDP and a full disk
    interval: 1m
    input_series:
      - { series: 'shoal_clock_offset_seconds{host="a"}', values: "-2x10 -90x10" }
      - { series: 'shoal_udp_blocked_members{host="b"}', values: "0x10 2x10" }
      - { series: 'shoal_data_free_bytes{host="c"}', values: "20000000x10 4096x10" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 10m, exp_samples: [] }
      - expr: ALERTS
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="ShoalClocksDiffer",alertstate="firing",host="a",severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="ShoalUdpBlocked",alertstate="firing",host="b",severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="ShoalDataDiskFull",alertstate="firing",host="c",severity="critical"}'
            value: 1

  - name: a certificate that isn't renewed
    interval: 1m
    input_series:
      # A week and an hour from the beginning.
      - { series: 'shoal_agent_certificate_expiry_seconds{instance="a"}', values: "608400x130" }
    alert_rule_test:
      - { alertname: ShoalCertificateExpiring, eval_time: 110m, exp_alerts: [] }
      - alertname: ShoalCertificateExpiring
        eval_time: 130m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: The certificate of a expires in 6d 22h 50m 0s
              description: Agents renew it long before, but this one couldn't. See its log.

  - name: the leader reports problems of controllers and etcd, and its follower doesn't repeat them
    interval: 1m
    input_series:
      - { series: 'shoal_controller_is_leader{job="shoal-controller",instance="a"}', values: "1x90" }
      - { series: 'shoal_controller_is_leader{job="shoal-controller",instance="b"}', values: "0x90" }
      - { series: 'up{job="shoal-controller",instance="c"}', values: "1x15 0x75" }
      - { series: 'shoal_controllers{job="shoal-controller",instance="c"}', values: "3x15" }
      - { series: 'shoal_controllers_offline{job="shoal-controller",instance="a"}', values: "0x15 1x75" }
      - { series: 'shoal_controllers_offline{job="shoal-controller",instance="b"}', values: "0x15 1x75" }
      - { series: 'shoal_controllers_failing{job="shoal-controller",instance="a"}', values: "0x15 1x75" }
      - { series: 'shoal_controllers_failing{job="shoal-controller",instance="b"}', values: "0x15 1x75" }
      - {
          series: 'shoal_controller_settings_differ{job="shoal-controller",instance="a"}',
          values: "0x15 1x75",
        }
      - {
          series: 'shoal_controller_settings_differ{job="shoal-controller",instance="b"}',
          values: "0x15 1x75",
        }
      - { series: 'shoal_etcd_members_offline{job="shoal-controller",instance="a"}', values: "0x15 1x75" }
      - { series: 'shoal_etcd_members_offline{job="shoal-controller",instance="b"}', values: "0x15 1x75" }
      - { series: 'shoal_etcd_write_seconds{job="shoal-controller",instance="a"}', values: "0x15 1x75" }
      - { series: 'shoal_etcd_write_seconds{job="shoal-controller",instance="b"}', values: "0x15 1x75" }
      - { series: 'shoal_controller_versions_differ{job="shoal-controller",instance="a"}', values: "0x90" }
      - { series: 'shoal_controller_versions_differ{job="shoal-controller",instance="b"}', values: "0x90" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - { labels: '{alertname="ShoalControllerOffline",instance="a"}', value: 1 }
          - { labels: '{alertname="ShoalControllerCannotLead",instance="a"}', value: 1 }
          - { labels: '{alertname="ShoalControllersDiffer",instance="a"}', value: 1 }
          - { labels: '{alertname="ShoalEtcdMemberOffline",instance="a"}', value: 1 }
          - { labels: '{alertname="ShoalEtcdSlow",instance="a"}', value: 1 }

  - name: an election fires nothing, but an outage of etcd does
    interval: 1m
    input_series:
      - {
          series: 'shoal_controller_has_leader{job="shoal-controller",instance="a"}',
          values: "1x9 0 1x4 0x20",
        }
      - { series: 'shoal_etcd_quorum{job="shoal-controller",instance="a"}', values: "1x15 0x20" }
      - { series: 'shoal_etcd_size_bytes{job="shoal-controller",instance="a"}', values: "10x15 90x20" }
      - { series: 'shoal_etcd_quota_bytes{job="shoal-controller",instance="a"}', values: "100x35" }
      - {
          series: 'shoal_etcd_certificate_expires_seconds{job="shoal-controller",instance="a"}',
          values: "1210500x35",
        }
      - { series: 'up{job="shoal-controller",instance="c"}', values: "1x15 0x20" }
      - { series: 'shoal_controllers{job="shoal-controller",instance="c"}', values: "3x15" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="ShoalNoLeader",instance="a"}', value: 1 }
          - { labels: '{alertname="ShoalEtcdUnavailable",instance="a"}', value: 1 }
          - { labels: '{alertname="ShoalEtcdNearlyFull",instance="a"}', value: 1 }
          - { labels: '{alertname="ShoalEtcdCertificateExpiring",instance="a"}', value: 1 }
          - { labels: '{alertname="ShoalControllerAbsent",instance="c"}', value: 1 }

  - name: a certificate that ends soon fires, unless its renewal is on schedule
    interval: 1m
    input_series:
      - { series: 'shoal_certificate_expires_seconds{certificate="imported"}', values: "87600x30" }
      - { series: 'shoal_certificate_renews{certificate="imported"}', values: "0x30" }
      - { series: 'shoal_certificate_expires_seconds{certificate="short"}', values: "87600x30" }
      - { series: 'shoal_certificate_renews{certificate="short"}', values: "1x30" }
    promql_expr_test:
      - expr: count by (alertname, certificate) (ALERTS{alertstate="firing",certificate!=""})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="ShoalManagedCertificateEnding",certificate="imported"}', value: 1 }
      - expr: count by (certificate) (ALERTS{alertname="ShoalManagedCertificateEnded"})
        eval_time: 25m
        exp_samples:
          - { labels: '{certificate="imported"}', value: 1 }
