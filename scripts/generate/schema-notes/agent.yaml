# Words for the keys of agent.yaml. Defaults come from the code; those that depend on the host are told in the words.
node: Who this node is.
node.name: { description: "Unique in the cluster. Default: the short host name.", examples: [gateway-1] }
node.site: { description: "Where it stands: a location, a cloud, a data center.", examples: [berlin] }
dataDir: The agent's state, readable by its user alone.
cluster: The cluster that it belongs to. Without it the agent is standalone.
cluster.controller:
  { description: "host:port of the controller's gRPC door.", examples: ["controller.example.com:9898"] }
cluster.token: Join token, as shoal token create prints it; may be taken out once the node has joined.
cluster.tokenFile: { description: A file that holds the join token., examples: [/etc/shoal/join-token] }
gossip: Membership.
gossip.listen: Where membership is spoken, UDP and TCP.
gossip.advertise:
  {
    description: "Address at which the other nodes reach it. Default: worked out.",
    examples: ["10.0.0.5:9896"],
  }
supervisor: "How services are run: as systemd units, or as child processes of the agent. Default: systemd where it runs and the agent is root."
metrics: The agent's own metrics.
metrics.listen: Where Prometheus reads /metrics, without authentication; off for nowhere.
health: Health checks by load balancers outside the cluster.
health.listen:
  {
    description: "Where other hosts read /health and /health/SERVICE, without authentication; off for nowhere.",
    examples: ["0.0.0.0:9894"],
  }
health.drainWait: How long these load balancers need to notice a change of health. Drains wait at least that long.
standalone: What counts without a cluster.
standalone.spec: The spec that a standalone agent converges its host to.
standalone.secrets: "File of secrets of a standalone agent: names to texts, readable by its owner alone."
blueprints: Directories of blueprints besides the built-in ones (standalone).
spool: What waits for the controller.
spool.maxBytes: Disk for log lines that the controller doesn't hold yet; at least 1MiB.
stats: Samples of host and services.
stats.interval: Time between two samples; at least 1s.
drift: How what was converged is watched.
drift.interval: Time between two looks at what may have drifted; at least 1s.
updates: The check for system updates.
updates.interval: Time between two checks; at least 1h, or 0s to check only on request.
log: The agent's own log.
log.level: Least severe messages that are written.
