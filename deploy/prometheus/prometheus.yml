# Add this to your Prometheus configuration to monitor a Shoal cluster. docs/reference/metrics.md lists the metrics.

rule_files:
  - shoal-alerts.yml

scrape_configs:
  # The controller. /metrics needs the token in the file metrics-token of its data directory. Copy that file to the
  # Prometheus host, readable only by Prometheus. If the address isn't loopback, add "scheme: https" and the cluster's CA.
  # With several controllers, list each one, not their load balancer.
  - job_name: shoal-controller
    authorization:
      credentials_file: /etc/prometheus/shoal-metrics-token
    static_configs:
      - targets: [127.0.0.1:9897]

  # The agents' metrics, served by the controller, which also lists the nodes. With TLS, add "scheme: https" to the job,
  # and the CA to both the job and the discovery. With several controllers, use their load balancer here.
  - job_name: shoal-agent
    authorization:
      credentials_file: /etc/prometheus/shoal-metrics-token
    http_sd_configs:
      - url: http://127.0.0.1:9897/metrics/targets
        authorization:
          type: Bearer # Prometheus 2.42 has no default here.
          credentials_file: /etc/prometheus/shoal-metrics-token

  # Or scrape the agents directly. That adds spool and gossip metrics, and works while the controller is down. They have
  # no authentication, so they listen on loopback. Run a Prometheus agent on each host, as here, or set metrics.listen to
  # an address that only Prometheus can reach.
  # - job_name: shoal-agent
  #   static_configs:
  #     - targets: [127.0.0.1:9899]
