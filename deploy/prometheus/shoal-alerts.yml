# Alerts for a Shoal cluster. The controller can also send alerts by itself: docs/guides/alerts.md.
# Adjust the limits to your services.

groups:
  - name: shoal-traffic
    rules:
      # Samples of the agents, with the service, backend or mount point as a label.
      - record: shoal:requests_per_s
        expr: >-
          max without (metric) (label_replace(shoal_agent_sample{metric=~"service[.].+[.]requests_per_s"},
          "service", "$1", "metric", "service[.](.+)[.]requests_per_s"))
      - record: shoal:error_rate
        expr: >-
          max without (metric) (label_replace(shoal_agent_sample{metric=~"service[.].+[.]error_rate"},
          "service", "$1", "metric", "service[.](.+)[.]error_rate"))
      - record: shoal:latency_p95_s
        expr: >-
          max without (metric) (label_replace(shoal_agent_sample{metric=~"service[.].+[.]latency_p95_s"},
          "service", "$1", "metric", "service[.](.+)[.]latency_p95_s"))
      - record: shoal:backend_up
        expr: >-
          max without (metric) (label_replace(label_replace(shoal_agent_sample{metric=~"service[.].+[.]server[.].+[.]up"},
          "service", "$1", "metric", "service[.](.+?)[.]server[.].+"),
          "backend", "$1", "metric", "service[.].+?[.]server[.](.+)[.]up"))
      - record: shoal:disk_used
        expr: >-
          max without (metric) (label_replace(shoal_agent_sample{metric=~"disk[.].+[.]used_bytes"},
          "mount", "$1", "metric", "disk[.](.+)[.]used_bytes"))
          / max without (metric) (label_replace(shoal_agent_sample{metric=~"disk[.].+[.]total_bytes"},
          "mount", "$1", "metric", "disk[.](.+)[.]total_bytes"))
      - record: shoal:memory_used
        expr: >-
          max without (metric) (shoal_agent_sample{metric="memory.used_bytes"})
          / max without (metric) (shoal_agent_sample{metric="memory.total_bytes"})

      - alert: ShoalErrorsHigh
        # At least 20 requests in 30 seconds.
        expr: shoal:error_rate > 0.05 and shoal:requests_per_s * 30 >= 20
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of requests to {{ $labels.service }} fail on {{ $labels.instance }}"
          description: 'See its error log: "shoal logs --service {{ $labels.service }} --source error".'

      - alert: ShoalBackendDown
        expr: shoal:backend_up == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.service }} on {{ $labels.instance }} reports its backend {{ $labels.backend }} as down"
          description: 'Requests go to the other backends. "shoal status" shows the cause.'

      - alert: ShoalLatencyHigh
        # Three times the usual latency in the hour before. Fast services are ignored.
        expr: >-
          shoal:latency_p95_s > 0.25
          and shoal:latency_p95_s > 3 * quantile_over_time(0.5, shoal:latency_p95_s[1h] offset 5m)
          and shoal:requests_per_s * 30 >= 20
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.service }} is slow on {{ $labels.instance }}: latency (p95) {{ $value | humanizeDuration }}"
          description: "This is more than three times the usual latency in the hour before."

      - alert: ShoalDiskNearlyFull
        expr: shoal:disk_used >= 0.9
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The disk {{ $labels.mount }} of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: "Delete files, or enlarge the disk."

      - alert: ShoalMemoryNearlyFull
        expr: shoal:memory_used >= 0.95
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory"
          description: "When it runs out, the kernel ends processes."

  - name: shoal
    rules:
      - alert: ShoalNodeDown
        expr: shoal_nodes{status="down"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} node(s) down"
          description: 'The other nodes and the controller can''t reach them. To list them: "shoal node ls".'

      - alert: ShoalNodeFailed
        expr: shoal_nodes{status=~"failed|unhealthy"} > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} node(s) {{ $labels.status }}"
          description: '"shoal node show NAME" shows the failed step with its output, or the unhealthy service.'

      - alert: ShoalNodeUnreachable
        expr: shoal_nodes{status="unreachable"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} node(s) not connected to the controller"
          description: "Their services keep running, but changes wait until they reconnect."

      - alert: ShoalServiceCertificateEnding
        expr: shoal_service_certificate_expires_seconds - time() < 21 * 24 * 3600
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A certificate of {{ $labels.service }} expires in {{ $value | humanizeDuration }}"
          description: '"shoal status" shows the file and the nodes. A renewed file is loaded automatically.'

      - alert: ShoalServiceCertificateEnded
        expr: shoal_service_certificate_expires_seconds - time() < 3 * 24 * 3600
        labels: { severity: critical }
        annotations:
          summary: "A certificate of {{ $labels.service }} has expired, or expires within three days"
          description: '"shoal status" shows the file and the nodes.'

      - alert: ShoalManagedCertificateEnding
        expr: shoal_certificate_expires_seconds - time() < 21 * 24 * 3600 and shoal_certificate_renews == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Certificate {{ $labels.certificate }} expires in {{ $value | humanizeDuration }}"
          description: 'See "shoal certificate show {{ $labels.certificate }}".'

      - alert: ShoalManagedCertificateEnded
        expr: shoal_certificate_expires_seconds - time() < 24 * 3600 and shoal_certificate_renews == 0
        labels: { severity: critical }
        annotations:
          summary: "Certificate {{ $labels.certificate }} has expired, or expires within a day"
          description: 'See "shoal certificate show {{ $labels.certificate }}".'

      - alert: ShoalRolloutFailed
        expr: delta(shoal_rollouts{status="failed"}[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: A rollout failed
          description: '"shoal rollout show" shows the node, the step and its output.'

      - alert: ShoalMaintenanceFailed
        expr: shoal_maintenance{status="failed"} == 1 and changes(shoal_maintenance{status="failed"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "A system update or upgrade failed"
          description: "Run: shoal maintenance show"

      - alert: ShoalHostsOutdated
        expr: shoal_nodes_outdated > 0
        for: 7d
        labels: { severity: warning }
        annotations:
          summary: "Hosts have needed {{ $labels.needs }} for a week"
          description: "Run: shoal system-update"

      - alert: ShoalGossipKeyRotationStuck
        expr: shoal_gossip_key_waiting_for > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The rotation of the gossip key is waiting for {{ $value }} member(s)"
          description: '"shoal gossip-key ls" lists them, and what to do.'

      - alert: ShoalLicenseEnding
        # Includes installed licenses that follow this one.
        expr: shoal_license_covered_until_seconds - time() < 15 * 24 * 3600 and shoal_license_covered_until_seconds > time()
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The license expires in {{ $value | humanizeDuration }}"
          description: 'Get a new one from the vendor and install it: "shoal license install FILE". Nothing restarts.'

      - alert: ShoalLicenseEnded
        expr: shoal_license_status{status=~"grace|expired"} == 1
        labels: { severity: critical }
        annotations:
          summary: "The license has expired ({{ $labels.status }})"
          description: 'Its limits apply until the grace period ends, then those of the free tier. See "shoal license show".'

      - alert: ShoalLicenseRefused
        expr: shoal_license_status{status="refused"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No installed license is valid: the limits of the free tier apply"
          description: '"shoal license show" shows the reason, and what to do.'

      - alert: ShoalLicenseProblem
        expr: shoal_license_problems > 0 unless on (instance, job) shoal_license_status{status="refused"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} license(s) are invalid"
          description: '"shoal license show" shows the reason, and what to do.'

      - alert: ShoalLeaseDegraded
        expr: shoal_node_leases{state=~"expired|degraded"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} node(s) have a lease that is {{ $labels.state }}"
          description: 'Their services keep running. Degraded nodes have the limits of the free tier and have left the gossip. To list them: "shoal node ls".'

      - alert: ShoalControllerAbsent
        # While another controller leads, ShoalControllerOffline reports this one.
        expr: >-
          up{job="shoal-controller"} == 0 unless (last_over_time(shoal_controllers[1d]) > 1
          and ignoring (instance) (shoal_controllers_offline > 0 and shoal_controller_is_leader == 1))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The controller doesn't answer
          description: "Services keep running, and leases last for days. Changes, logs and stats wait."

      - alert: ShoalControllerOnHold
        expr: shoal_controller_on_hold == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The controller on {{ $labels.instance }} changes nothing until an operator decides"
          description: "Services keep running. Run shoal status to see why."

      - alert: ShoalTwoControllers
        expr: shoal_controller_standby == 1 or shoal_controller_duplicates > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is one of two controllers of its cluster"
          description: "See `shoal controller show`, and stop the one on standby."

      - alert: ShoalAgentLinkDown
        expr: shoal_agent_link_up == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The agent on {{ $labels.instance }} isn't connected to the controller"

      - alert: ShoalAuditLogDamaged
        expr: shoal_audit_problems > 0
        labels: { severity: critical }
        annotations:
          summary: "The audit log of {{ $labels.instance }} failed its check"
          description: "Run shoal audit verify to see which entries are affected."

      - alert: ShoalAuditSyslogBehind
        expr: shoal_audit_syslog_pending > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Audit entries of {{ $labels.instance }} are waiting for syslog"
          description: "Run shoal status to see why."

      - alert: ShoalExportBehind
        expr: shoal_export_backlog_seconds > 900
        labels: { severity: warning }
        annotations:
          summary: "The export of {{ $labels.data }} from {{ $labels.instance }} to {{ $labels.destination }} is behind"
          description: "Run shoal status, or read that controller's log, to see why."

      - alert: ShoalExportLosesData
        expr: increase(shoal_export_dropped_total[15m]) + increase(shoal_export_gaps_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "Some {{ $labels.data }} from {{ $labels.instance }} didn't reach {{ $labels.destination }}"
          description: "Run shoal status, or read that controller's log, to see why."

      - alert: ShoalBackupFailing
        expr: shoal_backup_failing == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Scheduled backups of {{ $labels.instance }} are failing"
          description: "Run shoal status to see why."

      - alert: ShoalSingleSignOnFailing
        expr: shoal_sso_failing == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Single sign-on to {{ $labels.instance }} is failing"
          description: "Run shoal status to see why. Local users can still log in."

      - alert: ShoalApiTokenExpiring
        expr: shoal_api_tokens_expiring > 0
        labels: { severity: warning }
        annotations:
          summary: "API tokens of {{ $labels.instance }} expire soon or have expired"
          description: "Run shoal api-token ls, then rotate or revoke them."

      - alert: ShoalConsoleCertificate
        expr: shoal_console_certificate_problems > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The console's certificate on {{ $labels.instance }} needs attention"
          description: "Run shoal status to see why."

      - alert: ShoalClocksDiffer
        expr: abs(shoal_clock_offset_seconds) > 30
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clocks of {{ $labels.host }} and the controller differ by {{ $value | humanizeDuration }}"
          description: '"shoal status" shows which one is wrong.'

      - alert: ShoalUdpBlocked
        expr: shoal_udp_blocked_members > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.host }} reaches other hosts only over TCP"
          description: "Allow UDP on the gossip port in both directions."

      - alert: ShoalDataDiskFull
        expr: shoal_data_free_bytes < 16 * 1024 * 1024
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of Shoal's data directory on {{ $labels.host }} is full"
          description: "Changes can fail, and logs are delayed."

      - alert: ShoalAgentSpoolFull
        expr: shoal_agent_spool_full == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The log spool on {{ $labels.instance }} is full"
          description: "Log files are read later. Output of child processes is lost."

      - alert: ShoalCertificateExpiring
        expr: shoal_agent_certificate_expiry_seconds - time() < 7 * 24 * 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Agents renew it long before, but this one couldn't. See its log."

  # Only for controllers on etcd.
  - name: shoal-controllers
    rules:
      - alert: ShoalNoLeader
        expr: shoal_controller_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The controller on {{ $labels.instance }} knows no leader"
          description: "Services keep running, but changes fail. Run shoal controller ls on that host to see why."

      - alert: ShoalControllerOffline
        expr: shoal_controllers_offline > 0 and shoal_controller_is_leader == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} controller(s) offline"
          description: "Run shoal controller ls, then start or remove them."

      - alert: ShoalControllerCannotLead
        expr: shoal_controllers_failing > 0 and shoal_controller_is_leader == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} controller(s) failed to lead"
          description: "Run shoal controller ls to see why."

      - alert: ShoalControllersDiffer
        expr: shoal_controller_versions_differ + shoal_controller_settings_differ > 0 and shoal_controller_is_leader == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The controllers have different versions or settings"
          description: "Run shoal controller ls to see which."

      - alert: ShoalEtcdUnavailable
        expr: shoal_etcd_quorum == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "etcd has no quorum, or {{ $labels.instance }} can't use it"
          description: "Run shoal controller ls on that host to see why."

      - alert: ShoalEtcdMemberOffline
        expr: shoal_etcd_members_offline > 0 and shoal_controller_is_leader == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} member(s) of etcd offline"
          description: "Run shoal controller ls to see which."

      - alert: ShoalEtcdNearlyFull
        expr: shoal_etcd_size_bytes / shoal_etcd_quota_bytes > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "etcd uses {{ $value | humanizePercentage }} of its quota"
          description: "Compact and defragment etcd, or raise its quota."

      - alert: ShoalEtcdSlow
        expr: shoal_etcd_write_seconds > 0.15 and shoal_controller_is_leader == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Writes to etcd take {{ $value | humanizeDuration }}"
          description: "Check the disks and the network of etcd's hosts."

      - alert: ShoalEtcdCertificateExpiring
        expr: shoal_etcd_certificate_expires_seconds - time() < 14 * 24 * 3600
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The etcd client certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Renew the file in store.etcd.certificateFile."
