# The sections of docs/reference/metrics.md. Texts are Markdown; a key of `metrics` lists names with their labels.
# test/integration/alerts.test.ts compares the Prometheus metrics with those that the programs serve.
- text: |
    Shoal measures three things: [samples](#samples) of each host and service, the [traffic](#traffic) in the access logs,
    and its own state. This page lists their names. To collect them, see
    [Monitor with Prometheus](docs/guides/prometheus.md).

    Durations are in seconds, and points in time are Unix timestamps in seconds. Labels stand in braces after a name.

- heading: "## Samples"
  text: |
    A sample is a set of values that an agent measures on its host and services, by default every 10 seconds
    (`stats.interval` in `agent.yaml`). While many requests fail, the agent reports traffic every 2 seconds.

    See the samples with `shoal stats` or in the console. In Prometheus, the name is a label, as in
    `shoal_agent_sample{metric="cpu.used"}`. A value is missing if the host doesn't provide it. Error rate and latency are
    missing while a service has no requests.
  metrics:
    cpu.used, cpu.iowait: The share of all cores' time that was in use, and the share spent waiting for disks, from 0 to 1.
    memory.total_bytes, memory.used_bytes, swap.used_bytes: The host's memory, the part that isn't available to programs, and the swap space in use.
    load.1m, load.5m, load.15m: The load averages over 1, 5 and 15 minutes.
    disk.<mount>.total_bytes, disk.<mount>.used_bytes: The size and the used space of `/` and of each mounted device, for example `disk./.used_bytes`.
    disk.read_bytes_per_s, disk.written_bytes_per_s: Bytes read and written per second, on all disks together.
    net.rx_bytes_per_s, net.tx_bytes_per_s: Bytes received and sent per second, on all interfaces except loopback.
    agent.sample_interval_s: The time between two samples. It is only present while an [overloaded controller](docs/guides/overload.md) has lengthened it.
    agent.log_lag_bytes, agent.log_lag_seconds, agent.log_dropped_lines: How far [logs are behind](docs/guides/log-files.md), and the lines dropped so far.
    agent.rss_bytes: The resident memory of the agent's process.
    service.<service>.requests_per_s: Requests per second since the previous sample. The period is at most a minute, unless that would miss refused requests. This row and the next three need [`traffic`](docs/reference/blueprints.md#metrics-and-logs) in the blueprint.
    service.<service>.refused_per_s: Requests per second that were refused because of the [license's limit](docs/guides/licensing.md#request-limits). They count as requests, not as errors.
    service.<service>.error_rate: Share of requests that got 500 to 599, broke off or hung.
    service.<service>.latency_p50_s, .latency_p95_s, .latency_p99_s: The 50th, 95th and 99th percentile of the response time. They are accurate to 2 % between 0.1 ms and 10 minutes.
    service.<service>.<metric>: What the service reports about itself. The blueprint's `metrics` chooses one of the sources below.
  notes: |
    | source | metrics |
    |---|---|
    | nginx `stub_status` | `connections`, `accepted_total`, `handled_total`, `requests_total`, `reading`, `writing`, `waiting` |
    | Prometheus page | Up to 200 metrics by name. Series of one name are added up; histogram buckets and quantiles are left out. |
    | KrakenD `/__stats` | `requests_total`, `errors_total` (5xx), `connected`, `connected_total`, `heap_bytes`, `goroutines` |
    | HAProxy statistics, up to 50 servers | `server.<host:port>.` with `connections` (open now), `up` (1, or 0 if its health checks fail; missing without checks), `check_status` (the HTTP status of a failed check) and `draining` (1; otherwise missing). These aren't read for a pool with more than 32 of the cluster's nodes. |
    | KrakenD, up to 50 endpoints and 50 backends | `endpoint.<path>.` and `backend.<URL pattern>.` with `requests_total`, `errors_total` (backend: failed calls), `latency_p50_s`, `latency_p95_s` |

- heading: "### A service's own metrics"
  text: |
    | where | shows |
    |---|---|
    | `shoal stats --service NAME` | the newest value on each node; for counters also the rate of the last minute |
    | the service's page in the console | a chart for each metric, counters as rates. Up to six metrics at a time, on the first six nodes |
    | the API's `stat.query` and `stat.latest`, the agent's `/metrics` | the values as they were read |

    A metric is a counter if its name ends with `_total`. Metrics of single servers, endpoints and backends are listed by
    `shoal stats --node NAME`.

- heading: "### Containers"
  text: |
    For a service in a container, the agent reads the container's cgroup (v1 or v2). `shoal stats --service NAME` shows a row
    for each node. The console has charts on the service's and the node's page; those for throttling and kills only appear if
    there were any. In samples and in Prometheus, the names begin with `service.<service>.container.`:
  metrics:
    cpu_cores, cpu_limit_cores: The cores that the container used since the previous sample, and its limit.
    cpu_throttled: Share of its busy periods (100 ms each) in which the container reached the CPU limit and had to wait (0 to 1).
    cpu_seconds_total: The CPU time that the container has used.
    memory_bytes, memory_limit_bytes: The container's working set (all its memory except the inactive file cache), and its limit.
    processes, processes_limit: The number of processes and threads in the container, and its limit.
    oom_kills_total: Processes that the kernel killed because the container or the host was out of memory.
  notes: |
    - Limits that aren't set are missing. A container that isn't running only has the two totals.
    - The totals continue when the container restarts, and start at 0 when the agent does. The CPU time between a container's
      last sample and its end is missing.
    - A kill that ends the container also removes its cgroup, and the counter in it. Shoal still counts such a kill if the host reports an out-of-memory kill and, at
      about the same time, systemd reports one for this container (cgroups v2) or the container exits with status 137.

    This query finds containers that had a process killed in the last ten minutes:

    ```promql
    increase(shoal_agent_sample{metric=~"service[.].+[.]container[.]oom_kills_total"}[10m]) > 0
    ```

- heading: "## Traffic"
  text: |
    The controller adds up the requests in all services' access logs. See them with `shoal traffic`, `shoal service show` and
    in the console, by service, node, backend, route or network of clients.

    **How requests are counted**

    - A request that passes a load balancer and an application counts for both. [Totals](topology.md#totals) count it once.
    - Errors are requests that were answered with 500 to 599, or not at all. Answers that the backend broke off, and
      requests that hung, are errors too, and count as 5xx whatever status the log shows. So do
      [gRPC calls](grpc.md#statuses) whose status blames the server.
    - A request hung if its client left after about three times the route's usual p99 plus 0.5 seconds. The agent learns that
      time from at least 20 requests since its own start. Other clients that leave before an answer count as 4xx.
    - WebSockets, event streams, NDJSON, audio and video count as requests when they end, but have no latency. Neither have
      gRPC calls of over a second, unless the method's first 20 calls were all shorter. Except for WebSockets, this needs
      the field `contentType`, which `haproxy` and `nginx-lb` log.
    - The other requests are counted by status class: 2xx (with 1xx), 3xx and 4xx. Requests that were counted without their
      class show as `?` in the CLI, and as *unknown* in the console. The shares of the classes leave those requests out.
    - Percentiles are those of all requests together, not means of the nodes' percentiles, and accurate to 2 %.
    - Latencies that are shorter than the log can show are `< 1 ms`, and 0 in the API.
    - Each service has up to 200 names of routes, backends and clients at a time. Further ones are added up as `other`.

    **Resolution in time**

    - Requests are added up in steps, each of which is one point of a chart. A step lasts 10 seconds for the last 15 minutes,
      a minute for the last three days, and an hour or a day before that. Long periods with very many names have longer steps.
    - Routes and clients of a single node have steps of at least a minute.
    - The newest step may not have ended yet. Its rate is calculated from the part that has been reported.
    - The current rate (`NOW/S`, *Now*, `currentPerSecond` in the API) covers the newest 10 to 20 seconds. For routes and
      clients of a single node, it covers up to 70 seconds. All other figures cover the whole period that you asked for.
    - Nodes send their counts every ten seconds, and every second while somebody is watching the traffic. Above 250 nodes,
      that second grows with the cluster: with 500 nodes, it is two seconds.
    - If a node's clock differs from the controller's by more than two seconds, Shoal corrects the times of its requests.

    `retention.traffic` in [controller.yaml](docs/reference/configuration-controller.md) limits what is kept.

- heading: "### A silent access log"
  text: |
    If a service's access log counts no requests on a node, Shoal looks for other signs of them. It raises the
    [alert](docs/reference/notices.md#access-log-silent) `access-log-silent` if it finds one of these twice, 20 seconds apart:

    - The cluster's load balancers got at least 20 answers from the service that aren't errors.
    - The service's own request counter rises faster than health checks explain: by more than 5 requests per second (HAProxy: 2), plus one for
      each node of a service that refers to it.

- heading: "### Traffic in Prometheus"
  metrics:
    shoal_traffic_requests_total{node,service,status}: Requests by status class, `1xx` to `5xx`. Requests whose class an outdated agent doesn't report are `unknown`.
    shoal_traffic_backend_requests_total{node,service,backend,status}: Requests passed on to a backend, by its answer; `5xx` includes no answer. Each retry counts.
    shoal_traffic_request_seconds{service}: "Histogram: duration of requests, from 1 ms to 30 s. Bounds are accurate to 4 %, the sum to 2 %."
    shoal_traffic_backend_request_seconds{service,backend}: "Histogram: duration of requests, by the backend that was tried last."
    shoal_traffic_consumer_requests_total{service,consumer,status}: Requests of [consumers](../guides/consumers.md), by status class.
    shoal_traffic_consumer_refusals_total{service,consumer}: Those that were over a limit, or that a route doesn't admit.
    shoal_traffic_consumer_request_seconds{service,consumer}: "Histogram: duration of their requests."
    shoal_traffic_calls_total{node,caller,service,status}: HTTP [calls](../guides/calls.md) through the caller's local proxy, also those that found no instance. The backend metrics have them by instance.
    shoal_traffic_call_seconds{caller,service}: "Histogram: duration of those calls."
    shoal_traffic_connections_total{node,caller,service,result}: TCP connections through a local proxy, when they end. `connected`, or `failed` if they reached no instance.
  notes: |
    Shoal limits the number of series, so that a large cluster doesn't overwhelm Prometheus. Once a metric has reached its
    limit, requests that would need a new series get `node="_other"`. When those series are used up too, the backend becomes
    `_other`, and finally the service. Sums stay right, but the figures for a single node or backend may then be too low.

    | metric | combinations of real labels | further combinations, with `_other` as | an idle series ends after |
    |---|---|---|---|
    | requests | 10,000 | node: 500 | a day |
    | backend requests | 2,000 | node: 2,000; node and backend: 500 | an hour |
    | duration | 500 | | a day |
    | backend duration | 500 | backend: 100 | an hour |
    | calls; connections | 2,000 | node: 2,000; node and caller: 500 | an hour |
    | call duration | 500 | caller: 100 | an hour |
    | consumer requests and refusals | 1,000 | consumer: 100 | a day |
    | consumer duration | 200 | consumer: 100 | an hour |

    - Each agent names its 200 busiest backends and consumers per service. The rest is `_other` too.
    - The series of a removed or renamed node end at once.
    - Counters start at 0 when the controller starts. Use `rate` or `increase`, then `sum`, which also adds up several controllers.
    - Requests count when they reach the controller. After an outage they appear as a peak; `shoal traffic` shows their real times.
    - No request counts twice. With several controllers, a sample that an agent has to send again may be left out, because
      another controller may have counted it. `shoal traffic` includes it.

- heading: "## The agent's own `/metrics`"
  text: |
    Each agent serves these without authentication at `metrics.listen`, by default `http://127.0.0.1:9899/metrics`.
  metrics:
    shoal_agent_sample{metric}: Each value of the newest [sample](#samples), with its name in the label `metric`.
    shoal_agent_link_up: 1 while the agent is connected to the controller.
    shoal_agent_certificate_expiry_seconds: When the certificate expires with which the agent connects.
    shoal_agent_lease_state: "[Lease](docs/guides/licensing.md#leases): 0 active, 1 restored, 2 warning, 3 expired, 4 degraded."
    shoal_agent_lease_expiry_seconds, shoal_agent_lease_remaining_seconds: When the node's lease expires (0 without a lease), and the time that is left including the grace period.
    shoal_agent_lease_requests_per_second: The requests per second that the lease allows each service on this node; 0 if there is no limit.
    shoal_agent_requests_refused_total: Requests that were refused because of the lease's limit.
    shoal_agent_lease_clock_ahead_seconds: How far the host's clock is ahead of the time by which the agent measures its lease.
    shoal_agent_running_revision, shoal_agent_failed_revision: The revision that the node runs, and the last one that failed on it; 0 if there is none.
    shoal_agent_services, shoal_agent_services_unhealthy: Running services, and those with a failing health check.
    shoal_agent_drifts: Steps that have [drifted](docs/guides/drift.md).
    shoal_agent_spool_bytes, shoal_agent_spool_waiting_lines, shoal_agent_spool_full: The spool is where log lines wait for the controller. These are its size, the number of waiting lines, and 1 while it is full.
    shoal_agent_log_lag_bytes, shoal_agent_log_lag_seconds: "How far [logs are behind](docs/guides/log-files.md): unread bytes of files plus the spool, and the age of the oldest unsent line."
    shoal_agent_log_dropped_lines_total: Log lines removed before they were sent.
    shoal_agent_gossip_members_alive, shoal_agent_gossip_members_suspect, shoal_agent_gossip_members_dead, shoal_agent_gossip_members_left: The number of gossip members in each state, as this node sees them.
    shoal_agent_gossip_packets_refused_total, shoal_agent_gossip_streams_refused_total, shoal_agent_gossip_malformed_total: Gossip messages that the agent dropped. Causes are a wrong key, another cluster on the network, a slow stream, or an attack.
    shoal_agent_gossip_health_score: How much trouble this agent has in taking part in the gossip, from 0 (none) to 7.
    shoal_agent_resident_memory_bytes, shoal_agent_cpu_seconds_total, shoal_agent_start_time_seconds: The memory, the CPU time and the start time of the agent's process.

- heading: "### The agents' metrics from the controller"
  text: |
    The controller serves some of each agent's metrics at `/metrics/nodes/NAME`, from the node's last report. There too,
    their names begin with `shoal_agent_`:

    - always: `link_up`, `certificate_expiry_seconds`, and also `sample_timestamp_seconds`, the time of the newest sample
    - while the node is connected: `sample`, `lease_state`, `lease_expiry_seconds`, `running_revision`, `failed_revision`,
      `services`, `services_unhealthy`, `drifts`, `resident_memory_bytes`

    For the others, [scrape the agents directly](docs/guides/prometheus.md#scrape-the-agents-directly).

- heading: "## The controller's `/metrics`"
  text: |
    The controller serves these at the console's address, with [authentication](docs/guides/prometheus.md). The usual `process_...` and `nodejs_...`
    metrics are included. There are ready-made [alert rules](../../deploy/prometheus/shoal-alerts.yml). Names that end in
    `_total` count since the controller started.
  metrics:
    shoal_nodes{status}: Nodes by status, as in `shoal node ls`.
    shoal_links: The number of agents that are connected.
    shoal_controller_term: Rises with each [takeover](docs/guides/move-controller.md) and each election.
    shoal_controller_standby: 1 while another controller manages the cluster.
    shoal_controller_duplicates: Other controllers of this cluster that are running on standby.
    shoal_controller_on_hold: 1 while the controller changes nothing on any node; `shoal status` shows why.
    shoal_sso_failing: 1 while the single sign-on provider can't confirm logins.
    shoal_backup_last_success_timestamp_seconds: When the last good [backup](docs/guides/backups.md#back-up) was made; 0 if there is none.
    shoal_backup_failing: 1 while scheduled backups fail or are overdue.
    shoal_drill_failed{service}: 1 if a backup has failed its last [drill](docs/guides/drills.md). `service` is empty for the controller.
    shoal_drill_restored_timestamp_seconds{service}, shoal_drill_restore_seconds: When the last drill restored the backup, and how long a recovery from it would take.
    shoal_api_tokens_expiring: "[API tokens](docs/reference/api.md#api-tokens) that expire soon, or expired in the last week."
    shoal_console_certificate_problems: Above 0 while [your own certificate](docs/guides/reverse-proxy.md#your-own-certificate) can't be loaded or needs renewal.
    shoal_audit_problems: Problems that the last check of the [audit log](docs/guides/audit.md) found.
    shoal_audit_last_check_timestamp_seconds: When the last check of the audit log ended; 0 before the first one.
    shoal_audit_syslog_pending: Audit entries that haven't been sent to syslog yet.
    shoal_export_sent_total{destination,data}, shoal_export_dropped_total: "Log lines or data points that a [destination](docs/guides/export.md) accepted, or rejected permanently. `data`: `logs` or `metrics`."
    shoal_export_gaps_total: How often data was deleted before it could be sent to a destination.
    shoal_export_backlog_seconds, shoal_export_failing: The age of the oldest data that a destination hasn't received, and 1 while requests to it fail.
    shoal_under_attack: 1 while [under-attack mode](docs/guides/under-attack.md) is on.
    shoal_under_attack_provider_failing{provider}: 1 while requests to a protection provider fail.
    shoal_clock_offset_seconds{host}: How far a connected node's clock is ahead of the controller's. It is negative if the node's clock is behind.
    shoal_udp_blocked_members{host}: The number of gossip members that this host reaches over TCP, but not over UDP. `host` is a node's name or `controller`.
    shoal_data_free_bytes{host}: The free space on the disk of Shoal's data directory. `host` is a node's name or `controller`.
    shoal_alerts{code,severity,kind,name}: A series for each active [alert](docs/reference/notices.md). An [incident](docs/guides/incidents.md) is one, under its cause. `kind` and `name` say what it is about, such as a node or a service.
    shoal_service_certificate_expires_seconds{service}: The earliest expiry among the certificate files that the service uses.
    shoal_certificate_expires_seconds{certificate}: When a [certificate](docs/guides/https.md) expires. If each node has its own from the cluster's CA, this is the earliest expiry.
    shoal_certificate_renews{certificate}: 1 while the certificate's automatic renewal is on schedule.
    shoal_nodes_outdated{needs}: Hosts that need `security-updates` or a `reboot`.
    shoal_maintenance{status}: 1 if a system update, an upgrade or a restart is `in-progress`, or has `failed` and none was started since.
    shoal_rollouts{status}: The newest 100 rollouts by [status](docs/reference/rollouts.md#states).
    shoal_offers_total{kind}, shoal_offer_bytes_total{kind}: The number and the size of the manifests (descriptions of what a node should run) sent to nodes. `kind` is `full`, or `delta` for only the changes.
    shoal_event_loop_utilization_ratio: Share of the last ten seconds in which the controller's main thread was busy.
    shoal_sample_interval_floor_seconds: The interval of samples that an [overloaded controller](docs/guides/overload.md) asks for; otherwise 0.
    shoal_node_drifts{node,state}: The number of steps that have [drifted](docs/guides/drift.md). `state` is `left` (only reported), `repairing`, `failed` (the repair failed) or `flapping`.

- heading: "### License"
  metrics:
    shoal_license_status{status,tier}: "1 for the current status: `none`, `refused` (no installed license is valid), `not-yet-valid`, `active`, `expiring`, `grace`, `expired`."
    shoal_license_expires_seconds, shoal_license_grace_ends_seconds: When the license expires, and when its grace period ends; 0 without a license.
    shoal_license_covered_until_seconds: Until when the installed licenses follow each other without a gap; 0 without a valid license.
    shoal_license_limit{what}, shoal_license_used{what}: "Allowed locations and nodes (`+Inf` if unlimited), and those in use. `what` is `sites` or `nodes`."
    shoal_license_problems: Invalid licenses, except expired and replaced ones.
    shoal_license_warnings: The number of warnings that `shoal license show` prints.
    shoal_node_leases{state}: Nodes by [lease state](docs/guides/licensing.md#leases).
    shoal_leases_granted_total, shoal_growth_refused_total: The leases that were granted, and the nodes and locations that were refused because the license had no room.

- heading: "### Gossip"
  metrics:
    shoal_gossip_packets_refused_total, shoal_gossip_streams_refused_total, shoal_gossip_malformed_total: Gossip messages that the controller dropped, for the same causes as on an agent.
    shoal_gossip_key_created_timestamp_seconds: When the primary [gossip key](docs/guides/gossip-keys.md) was created; 0 if gossip isn't encrypted.
    shoal_gossip_key_members: Members that encrypt with the primary key, including the controller.
    shoal_gossip_key_rotations: Rotations so far, including a running one.
    shoal_gossip_key_waiting_for: Members that the running rotation is waiting for.

- heading: "### Storage and API"
  metrics:
    shoal_store_revision: Number of the store's newest transaction.
    shoal_log_lines_total, shoal_log_duplicates_total, shoal_stat_samples_total: The log lines that were stored, the duplicate lines that were dropped, and the samples that were stored.
    shoal_log_storage_bytes, shoal_stat_storage_bytes, shoal_traffic_storage_bytes: Disk space used by logs, samples and [traffic](#traffic).
    shoal_operations_total{operation,door,code}: Finished [operations](docs/reference/api.md) by interface (`http`, `grpc`) and result (`ok` or an error code).
    shoal_operation_seconds{operation,door}: "Histogram: duration of operations, except streams."
    shoal_http_requests_total{method,route,status}: HTTP requests to the console and the API.
    shoal_http_request_seconds{method,route}: "Histogram: duration of HTTP requests."
    shoal_event_streams: Open streams of server-sent events.

- heading: "### On etcd"
  text: |
    Scrape [each controller](docs/guides/controllers-maintenance.md#watch-the-controllers). Only the leader reports the metrics above. Every controller
    reports the metrics of its own process, and these:
  metrics:
    shoal_controller_is_leader: 1 on the leader.
    shoal_controller_has_leader: 1 while this controller can use etcd and knows a leader.
    shoal_controllers, shoal_controllers_offline: All controllers, and those that are stopped or can't reach etcd.
    shoal_controllers_failing: Controllers whose last attempt to lead failed.
    shoal_controller_versions_differ: 1 while controllers run different versions.
    shoal_controller_settings_differ: Controllers whose shared settings differ from the leader's.
    shoal_etcd_quorum: 1 while etcd answers with a quorum.
    shoal_etcd_members_offline: The number of etcd's endpoints that don't answer.
    shoal_etcd_size_bytes, shoal_etcd_quota_bytes: Size and limit of etcd's database; absent if unknown.
    shoal_etcd_write_seconds: Median duration of this controller's recent writes; absent without enough of them.
    shoal_etcd_certificate_expires_seconds: When this controller's client certificate for etcd expires; absent without one.
