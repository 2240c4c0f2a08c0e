# Descriptions of the keys of agent.yaml. Defaults come from the code; those that depend on the host are in the text.
node: This node's name and location.
node.name:
  description: "The node's name, which must be unique in the cluster. After the node has joined, only `shoal node rename` changes it. Default: the short host name."
  examples: [gateway-1]
node.site:
  description: "The node's location, such as a data center or a cloud. A change may need approval (shoal node approve-move)."
  examples: [berlin]
dataDir: Directory for the agent's state, such as its identity and unsent logs. Only the agent's user can read it, and two agents can't share it.
cluster: "The cluster to join. If this is not set, the agent is standalone: it applies a local spec to its own host."
cluster.controller:
  description: "The controller's gRPC address (default port: 9898), or a list of up to 16 for several controllers. The agent follows a controller that moves."
  examples: ["controller.example.com:9898"]
cluster.token: Join token from `shoal token create`. The agent needs it only once, to join.
cluster.tokenFile:
  description: File that contains the join token, as an alternative to `token`.
  examples: [/etc/shoal/join-token]
gossip: The gossip protocol, by which nodes find each other and detect failures.
gossip.listen: Address and port on which the agent listens for gossip, over both UDP and TCP. On a host that only has IPv6 or announces an IPv6 address, 0.0.0.0 includes IPv6.
gossip.advertise:
  description: "Address at which other nodes reach this one. Default: the `listen` address. If that is 0.0.0.0, the local address from which the agent connects to the controller."
  examples: ["10.0.0.5:9896"]
supervisor: "How services are run: as systemd units (`systemd`), or as child processes of the agent (`process`). Default: `systemd` if the host runs systemd and the agent is root."
metrics: The agent's own metrics.
metrics.listen: Address and port that serve /metrics for Prometheus, and /health. `off` disables both. There is no authentication, so keep it on loopback.
health: Health checks by load balancers outside the cluster.
health.listen:
  description: Address and port for health checks by external load balancers, or `off`. It serves only /health and /health/SERVICE, without authentication.
  examples: ["0.0.0.0:9894"]
health.drainWait: Time that external load balancers need to notice a failing health check. When Shoal drains a service that they check, it waits at least this long.
standalone: Files of an agent without a cluster.
standalone.spec: Path of the spec that a standalone agent applies to its host.
standalone.secrets: Path of the file with the names and values of a standalone agent's secrets. Only the file's owner may have access to it.
blueprints: Directories with your own blueprints, for a standalone agent.
spool: The buffer on disk in which log lines wait until the controller has stored them.
spool.maxBytes: Maximum disk space for log lines that the controller hasn't stored yet; at least 1MiB. It is also capped at 5% of the disk, unless you set more than the default.
logFiles: The log files of services.
logFiles.maxBytes: Maximum size of each log file; at least 1MiB. The file's rotated copies together may use the same amount again. It is also capped at 5% of the disk, unless you set more than the default.
stats: Metrics that the agent collects from the host and its services.
stats.interval: Time between two samples of the metrics; at least 1s.
drift: "The check for drift: changes on the host that Shoal did not make."
drift.interval: Time between two checks for drift; at least 1s.
firewall: The rules that follow from the spec.
firewall.recordFor: How long the rules of a service that was already running only record its clients. It should cover their least frequent job.
updates: The check for system updates.
updates.interval: Time between two checks for system updates; at least 1h, or 0s to check only on request. Each check refreshes the package lists. The first one runs 15 to 30 minutes after the agent starts.
proxy: HTTP proxy for downloads, packages, images, builds, and the built-in services that call other systems.
proxy.url: { description: URL of the proxy., examples: ["http://proxy.example.com:3128"] }
proxy.user: User for basic authentication at the proxy.
proxy.passwordFile: File that contains the password for the proxy.
proxy.except:
  description: Domains, addresses and networks that are reached without the proxy.
  examples: [[corp.example]]
log: The agent's own log.
log.level: Minimum severity of the messages that are logged.
