# Descriptions of the keys of cluster.yaml: path to description, or to description, default and examples. Paths: "*" is any key.
cluster:
  description: Name of the cluster that this spec is for. It must match `cluster.name` in controller.yaml, which is `shoal` by default. Other clusters refuse the spec.
  examples: [shop]
create: Secrets and certificates to create when the spec is applied, if they don't exist yet. Existing ones are never changed.
create.secrets:
  description: Names of secrets to create. Each gets 32 random letters and digits as its value.
  examples: [[db-password]]
create.certificates: Certificates that the cluster's CA should issue, by name.
create.certificates.*.hosts:
  description: Host names and IP addresses that the certificate is valid for. Each node's own name and address are added.
  examples: [[postgresql.internal]]
services: The services that the cluster runs. You choose their names.
services.*.blueprint: The blueprint that defines the service. With NAME, it starts with the newest version, and `shoal blueprint update` brings later ones. NAME@VERSION pins a version.
services.*.blueprintVersion: Set by the controller while services that name the same blueprint have different versions of it. Your own value is ignored.
services.*.count:
  description: Number of nodes that run the service. The controller chooses them, and replaces those that fail.
  examples: [3]
services.*.nodes.labels: Only the nodes that have all of these labels. A node gets its labels from its join token.
services.*.placement: How the controller chooses nodes for a service with `count`.
services.*.placement.memory:
  description: Memory to reserve for each instance when choosing nodes. It doesn't limit what the instance can use.
  examples: [512MiB]
services.*.placement.spread:
  description: Set it to `site` to spread the instances evenly over all locations that have free nodes.
  default: node
services.*.placement.moveAfter:
  description: How long a node must be down before its instance is started on another node, or `never`. A service with data only moves if this is set.
  default: 2m
  examples: [30s, never]
services.*.nodes:
  description: "The nodes that run the service: `all`, a list of names, or a location. With `count`, these are the nodes to choose from, and the default is `all`."
  examples: [all, [web-1, web-2], { site: berlin }]
services.*.nodes.site: { description: Selects all nodes at this location., examples: [berlin] }
services.*.extends:
  description: Name of an `app` or `container` service whose release and variables this service shares, as a background worker does. `blueprint` and `nodes` default to those of that service.
  examples: [shop]
services.*.needs:
  description: Services that this one depends on. They are changed before it, both on each node and in a rollout, and are stopped after it.
  examples: [[auth]]
services.*.rollout: Overrides keys of the spec's `rollout` for changes of this service. In a change of several services, it applies only if all of them have the same.
services.*.restartAfterUpdates: Overrides rollout.restartAfterUpdates for this service.
services.*.originalName: The name that a renamed service had at first. With it, the service keeps its data, release, history and backups. It stays in the spec.
services.*.startsEmpty:
  description: This new service replaces one with data, and is meant to start without that data. Only the revision that adds it needs this.
  default: false
services.*.drift:
  description: Whether configuration drift on a node is only reported, or also repaired.
  default: report
services.*.reachableFrom: Who may connect to the service. By default, the services that the spec connects to it. A list adds services and networks, and `all` makes its ports for clients public. `balancers` and `callers` keep its main port for those alone.
services.*.publicPorts: The only ports of the service that anyone may connect to. An entry with `port` and `from` admits only these networks. By default, a load balancer's ports are public, and so are those of an application without a load balancer or caller.
services.*.publicPorts[].port: A port of the service.
services.*.publicPorts[].from: The addresses and networks that may connect to it, such as a Prometheus.
services.*.logs: Which log lines of the service are collected, and where they are sent. By default, all go to the controller.
services.*.logs.sample: Collect only errors, slow requests and a sample of the other lines of the access log. Traffic metrics still count all requests.
services.*.logs.sample.share:
  description: Percentage to keep of the requests that are neither errors nor slow.
  default: 1%
services.*.logs.sample.slowerThan:
  description: Requests that take longer than this are always kept.
  default: 1s
services.*.logs.sample.statusFrom:
  description: Requests with this status or a higher one are always kept.
  default: 400
services.*.logs.otlp: Send the service's logs to an OpenTelemetry Collector instead of the controller.
services.*.logs.otlp.url:
  description: The collector's address for OTLP/HTTP.
  examples: ["https://otel.example.com:4318"]
services.*.logs.otlp.sources:
  description: "Names of the logs to send to the collector. The service's other logs go to the controller. Default: all."
  examples: [[access]]
services.*.logs.otlp.token:
  description: The secret that contains the bearer token for the collector.
  examples: [{ secret: otel-token }]
services.*.logs.otlp.token.secret: { description: The secret's name., examples: [otel-token] }
services.*.logs.otlp.headers:
  description: Additional HTTP headers for the collector. Each value is a text or a reference to a secret.
  examples: [{ X-Scope-OrgID: shop }]
services.*.logs.otlp.headers.*.secret: { description: The secret's name., examples: [otel-key] }
services.*.logs.otlp.ca:
  description: CA certificates, as PEM text, for verifying the collector. They replace the CAs that the host trusts.
  examples: ["-----BEGIN CERTIFICATE-----..."]
services.*.logs.otlp.parse: { description: Send the fields of each line as attributes., default: true }
services.*.tasks: One-off commands, such as migrations and scheduled jobs, by name. They run with the service's program, user, environment and files.
services.*.tasks.*.command:
  description: The program to run, followed by its arguments.
  examples: [[./shop, migrate]]
services.*.tasks.*.arguments:
  description: Allow operators to append arguments to the command with `shoal task run`.
  default: false
services.*.tasks.*.input:
  description: Connect the task to the terminal or the pipes of `shoal task run`, as a console or a dump needs. What is typed and shown isn't recorded.
  default: false
services.*.tasks.*.beforeRollout:
  description: Run the task once for each new version of the service, before any node restarts with that version. Use it for database migrations.
  default: false
services.*.tasks.*.oldVersionWorks:
  description: Declares that the previous version of the service still works after this task has run, so that Shoal may roll back a failed release. It is `true` by default if the parameter `restore` is `safe`.
  default: false
services.*.tasks.*.trial:
  description: Try a task with `beforeRollout` on a sealed copy of the service's PostgreSQL databases before it runs on the real ones.
  default: true
services.*.tasks.*.schedule:
  description: When to run the task, as a cron expression.
  examples: ["30 3 * * *"]
services.*.tasks.*.timeZone: { description: The time zone of the schedule., default: UTC }
services.*.tasks.*.nodes:
  description: Whether the task runs on one of the service's nodes, or on each.
  default: one
services.*.tasks.*.timeout: "Time limit of a run. Default: 4m with beforeRollout, otherwise 1h."
services.*.params: "Values for the blueprint's parameters, on every node. { secret: NAME } stands for a secret's value."
services.*.perSite: Parameters for single locations, by the location's name. They override `params`.
services.*.perNode: Parameters for single nodes, by the node's name. They override `params` and `perSite`.
hostsFile: { description: List all nodes in /etc/hosts on every node., default: false }
offSite: A bucket of S3-compatible storage for the backups of the controller and of all services.
offSite.url: The bucket's address, as https://HOST/BUCKET. A folder can follow. Give each cluster its own bucket or folder.
offSite.region: { description: The bucket's region., default: us-east-1 }
offSite.accessKeyId: The ID of an access key that may list, put, get and delete objects.
offSite.secretKey: The secret part of that key.
offSite.secretKey.secret: The name of the secret that holds it.
offSite.every: { description: "Time between copies of directories, volumes and backup folders.", default: 1h }
offSite.keepDays: { description: For how many days one of those copies per day is kept., default: 14 }
offSite.restore:
  description: What a service does if it has backups, but no data. It can stop and ask, restore the newest backup, or start empty. The last two pause backups.
  default: ask
network: How the services on different nodes reach each other.
network.encryption: With wireguard, their traffic goes through a tunnel. With external, your own network already encrypts it. Without this key, the tunnel starts once nodes have public addresses or several sites. Only external and none turn it off.
network.port: { description: The tunnel's UDP port on each node., default: 9894 }
network.mtu:
  description: The largest packet in the tunnel, in bytes. The network must carry 60 more, or 80 with IPv6.
  default: 1380
network.privateAddresses: Nodes of one site that are behind NAT reach each other at their private addresses. By default true; `shoal settings defaults` shows if an upgrade has left it off.
signingKeys: "Sets of keys that sign tokens, by name. Parameters refer to them as { signingKey: NAME }."
signingKeys.*.algorithm:
  description: The algorithm that signs tokens. Changing it starts a rotation.
  default: RS256
signingKeys.*.rotateEvery:
  description: Time between rotations, in hours or days. Without it, keys are only rotated on request.
  examples: [30d]
signingKeys.*.cacheTime:
  description: How long programs that validate tokens may cache the public keys. A new key is published this long before it signs.
  default: 1h
signingKeys.*.tokenLifetime:
  description: The longest time for which a signed token is valid. An old key stays published until its tokens have expired.
  default: 1d
rollout: How changes are rolled out to the nodes, and how they are verified.
rollout.strategy:
  description: "How many nodes change at a time: one, a batch, a canary group followed by batches, or all."
  default: one-by-one
rollout.batch:
  description: Number or percentage of the affected nodes in each batch. It applies to the strategy `batches`, and to `canary` after the first group.
  default: 25%
  examples: [3, 25%]
rollout.canary: The group of nodes that gets a change first with the strategy `canary`.
rollout.canary.nodes:
  description: "The canary nodes: a number, a percentage, or a list of names."
  default: 1
  examples: [1, 10%, [web-1]]
rollout.canary.promote:
  description: When the rollout continues after the canary. With `manual`, it waits for `shoal rollout promote`. With a duration, it continues once the canary has been healthy for that long.
  default: manual
  examples: [manual, 10m]
rollout.maxUnavailable:
  description: "Maximum number or percentage of nodes that are unavailable at once. If you set it, nodes that are unhealthy, unreachable, drained or stopped count as well as those that are changing. Default: the batch size."
  examples: [1, 25%]
rollout.order:
  description: Locations to change first, in this order. All other locations follow.
  examples: [[berlin, paris]]
rollout.nodeDeadline:
  description: How long a node may take to apply a change and become healthy. A node that takes longer fails.
  default: 5m
rollout.deadline:
  description: "How long the whole rollout may take; time in which it is paused doesn't count. Default: no limit."
  examples: [2h]
rollout.restartAfterUpdates:
  description: Whether Shoal restarts a service after the host has updated its package or libraries. `safe` restarts it only if another node can take its clients, `always` in any case, and `never` only reports that a restart is pending.
  default: safe
rollout.onFailure:
  description: What happens to the nodes that were already changed when a node fails. `undo` rolls them back. `stop` leaves them on the new revision, and changes no more nodes.
  default: undo
rollout.gate: The traffic gate. It compares a service's requests before and after a change, and fails the change if they got worse.
rollout.gate.observe:
  description: "How long to watch the traffic on each changed node. `0s` turns off the gate, the rehearsal and the watch. Default: about 10s for the first batch, 3s for the next nine, and no time for later ones."
  examples: [10s]
rollout.gate.maxErrorRateIncrease:
  description: How much the share of failed requests may rise. 0.01 is one percentage point, such as from 2% to 3%.
  default: 0.01
rollout.gate.maxLatencyIncrease:
  description: How much the 95th percentile of latency may rise. 0.5 allows 50% more, plus 5 ms.
  default: 0.5
rollout.gate.minRequests:
  description: Number of requests that the gate needs to judge a change. With fewer, the change counts as not verified.
  default: 20
rollout.gate.accept: Paths whose HTTP status may change from 2xx to 3xx or 4xx, such as pages that you remove on purpose. Each includes all paths below it. `/` also accepts that the service's callers get worse.
rollout.gate.unverified:
  description: "What happens if a node gets too few requests from clients to verify its change: `warn` continues, and `fail` fails the node."
  default: warn
rollout.rehearsal: "The rehearsal: the agent sends the same GET requests to a service before and after a change, and compares the responses."
rollout.rehearsal.enabled: { description: Whether changes are rehearsed., default: true }
rollout.rehearsal.paths: Paths to request in addition to those that Shoal chooses, by the service's name.
rollout.rehearsal.exclude: Paths that the rehearsal must not request, for example because a GET changes data. Each includes all paths below it.
rollout.watch:
  description: How long Shoal keeps watching the changed services for failures after the rollout has ended. `0s` turns this off.
  default: 2m
