# Words for the keys of agent.yaml. Defaults come from the code; those that depend on the host are told in the words.
node: This node's name and location.
node.name:
  description: "Unique in the cluster. Fixed once the node has joined. Default: the short host name."
  examples: [gateway-1]
node.site:
  description: "The node's location, such as a data center or a cloud. A change may need approval (shoal node approve-move)."
  examples: [berlin]
dataDir: The agent's state. Only its user can read it, and only one agent can use it.
cluster: The cluster to join. Without it, the agent is standalone.
cluster.controller:
  description: "The controller's gRPC address (default port: 9898), or a list of up to 16 for several controllers. The agent follows a controller that moves."
  examples: ["controller.example.com:9898"]
cluster.token: Join token from shoal token create. Needed only to join.
cluster.tokenFile: { description: A file that holds the join token., examples: [/etc/shoal/join-token] }
gossip: How nodes find and check each other.
gossip.listen: Address and port, UDP and TCP.
gossip.advertise:
  description: "Address for other nodes. Default: the listen address; for 0.0.0.0, the address used to reach the controller."
  examples: ["10.0.0.5:9896"]
supervisor: "Whether services run as systemd units, or as child processes of the agent. Default: systemd if it runs and the agent is root."
metrics: The agent's own metrics.
metrics.listen: Address of /metrics for Prometheus and of /health, or off. It has no authentication, so keep it on loopback.
health: Health checks by load balancers outside the cluster.
health.listen:
  description: "Address that serves only /health and /health/SERVICE, without authentication, or off."
  examples: ["0.0.0.0:9894"]
health.drainWait: How long these load balancers need to notice a change of health. Drains of the services that they check wait at least that long.
standalone: Files of an agent without a cluster.
standalone.spec: The spec that a standalone agent applies to its host.
standalone.secrets: Names and values of a standalone agent's secrets. Only the file's owner may have access.
blueprints: Directories of blueprints besides the built-in ones (standalone).
spool: The buffer for log lines.
spool.maxBytes: Disk space for log lines that the controller hasn't stored yet; at least 1MiB. Unless you raise it, at most 5% of the disk.
logFiles: The log files of services.
logFiles.maxBytes: Disk space for each log file, and as much again for its rotated copies; at least 1MiB. Unless you raise it, at most 5% of the disk.
stats: Samples of host and services.
stats.interval: Time between two samples; at least 1s.
drift: The check for changes on the host.
drift.interval: Time between two checks; at least 1s.
updates: The check for system updates.
updates.interval: Time between two checks, which run apt-get update; at least 1h, or 0s to check only on request. The first is 15 to 30 minutes after the start.
proxy: HTTP proxy for downloads, packages, images, builds, and the built-in services that call other systems.
proxy.url: { description: Its address., examples: ["http://proxy.example.com:3128"] }
proxy.user: User for basic authentication at the proxy.
proxy.passwordFile: File with that user's password.
proxy.except:
  { description: "Domains, addresses and networks that are reached directly.", examples: [[corp.example]] }
log: The agent's own log.
log.level: Least severe messages that are written.
