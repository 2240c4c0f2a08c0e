# Words for the keys of cluster.yaml: path to description, or to description, default and examples. Paths: "*" is any key.
cluster: { description: Name of this cluster; a spec for another one is refused., examples: [shop] }
create: Secrets and certificates that an apply creates if they don't exist. Existing ones are never changed.
create.secrets: { description: "Names of secrets, which get random values.", examples: [[db-password]] }
create.certificates: Certificates from the cluster's CA, by name.
create.certificates.*.hosts:
  description: Host names and IP addresses, besides each node's own.
  examples: [[postgresql.internal]]
services: Services by names of your own.
services.*.blueprint: "The blueprint that defines the service; with @version just that one, else the newest."
services.*.count: { description: On how many nodes it runs. The controller chooses them., examples: [3] }
services.*.placement: What the controller considers when it chooses nodes.
services.*.placement.memory:
  description: What each instance reserves of its node's memory. It isn't a limit.
  examples: [512MiB]
services.*.placement.spread:
  description: With site, all locations get equally many instances, as far as they have free nodes.
  default: node
services.*.placement.moveAfter:
  description: How long a node must be down before its instance is replaced.
  default: 2m
  examples: [30s, never]
services.*.nodes:
  description: Which nodes run it. With count, the nodes to choose from; by default all.
  examples: [all, [web-1, web-2], { site: berlin }]
services.*.nodes.site: { description: The nodes of this location., examples: [berlin] }
services.*.extends:
  description: An application or container whose release and variables it shares. Its blueprint and nodes are the defaults.
  examples: [shop]
services.*.needs:
  description: Services that come before it, on its nodes and in a rollout.
  examples: [[auth]]
services.*.restartAfterUpdates: Overrides rollout.restartAfterUpdates for this service.
services.*.drift:
  description: Whether configuration drift on a node is only reported, or also repaired.
  default: report
services.*.reachableFrom:
  description: With balancers, its nodes refuse connections to its port from all hosts except its load balancers.
  default: all
services.*.logs: Which of its log lines the agents send, and where. By default, all go to the controller.
services.*.logs.sample: Keep only errors, slow requests and a sample of its access log. All requests are still counted.
services.*.logs.sample.share: { description: The share of the other requests that is kept., default: 1% }
services.*.logs.sample.slowerThan: { description: Requests that take longer are always kept., default: 1s }
services.*.logs.sample.statusFrom:
  { description: Requests with this status or a higher one are always kept., default: 400 }
services.*.logs.otlp: Send its lines to an OpenTelemetry Collector instead of the controller.
services.*.logs.otlp.url:
  { description: The collector's address for OTLP/HTTP., examples: ["https://otel.example.com:4318"] }
services.*.logs.otlp.sources:
  { description: Send only these logs there. The others go to the controller., examples: [[access]] }
services.*.logs.otlp.token: { description: A secret with a bearer token., examples: [{ secret: otel-token }] }
services.*.logs.otlp.token.secret: { description: The secret's name., examples: [otel-token] }
services.*.logs.otlp.headers:
  { description: More request headers. Each is a text or a secret., examples: [{ X-Scope-OrgID: shop }] }
services.*.logs.otlp.headers.*.secret: { description: The secret's name., examples: [otel-key] }
services.*.logs.otlp.ca:
  description: The authorities to trust instead of the host's, as PEM text.
  examples: ["-----BEGIN CERTIFICATE-----..."]
services.*.logs.otlp.parse: { description: Send the fields of each line as attributes., default: true }
services.*.tasks: Commands that run with the service's program, user, environment and files, by name.
services.*.tasks.*.command: { description: Program and arguments., examples: [[./shop, migrate]] }
services.*.tasks.*.arguments:
  description: Operators can add arguments to the command when they run it.
  default: false
services.*.tasks.*.beforeRollout:
  description: Run it once in the cluster for each version of the service, before a node restarts with it.
  default: false
services.*.tasks.*.oldVersionWorks:
  description: The version before still works after it, so a failed rollout can be undone.
  default: false
services.*.tasks.*.schedule: { description: A cron expression., examples: ["30 3 * * *"] }
services.*.tasks.*.timeZone: { description: The time zone of the schedule., default: UTC }
services.*.tasks.*.nodes: { description: On how many of the service's nodes it runs., default: one }
services.*.tasks.*.timeout: "Time limit of a run. Default: 4m with beforeRollout, otherwise 1h."
services.*.params: "Values for the blueprint's parameters, on every node. { secret: NAME } stands for a secret's value."
services.*.perSite: Values that replace those of params on the nodes of one location; by location.
services.*.perNode: Values that replace those of params and perSite on one node; by node.
hostsFile: { description: List all nodes in /etc/hosts on every node., default: false }
signingKeys: "Sets of keys that sign tokens, by name. Parameters refer to them as { signingKey: NAME }."
signingKeys.*.algorithm: { description: How tokens are signed. A change starts a rotation., default: RS256 }
signingKeys.*.rotateEvery:
  description: Time between rotations, in hours or days. Without it, keys are only rotated on request.
  examples: [30d]
signingKeys.*.cacheTime: { description: How long validators may cache the public keys., default: 1h }
signingKeys.*.tokenLifetime: { description: The longest life of a signed token., default: 1d }
rollout: How a change is brought to the nodes.
rollout.strategy:
  description: The order in which nodes get a change.
  default: one-by-one
rollout.batch:
  { description: Size of a batch (batches; also the later ones of canary)., default: 25%, examples: [3, 25%] }
rollout.canary: The first batch of strategy canary.
rollout.canary.nodes:
  { description: "How many nodes, what share, or which.", default: 1, examples: [1, 10%, [web-1]] }
rollout.canary.promote:
  description: "manual: it waits for shoal rollout promote; a length of time: it goes on after the canary was healthy for so long."
  default: manual
  examples: [manual, 10m]
rollout.maxUnavailable:
  { description: "Most nodes under way or away at once. Default: the batch.", examples: [1, 25%] }
rollout.order: { description: "Locations in this order, the others after them.", examples: [[berlin, paris]] }
rollout.nodeDeadline: { description: How long a node may take from the offer to healthy., default: 5m }
rollout.deadline:
  {
    description: "How long the whole rollout may take; time in which it is paused doesn't count. Default: no limit.",
    examples: [2h],
  }
rollout.restartAfterUpdates:
  description: When Shoal restarts a service whose host has updated its libraries or its package. With safe, only if its clients can go elsewhere. With never, it only reports the pending restart.
  default: safe
rollout.onFailure:
  description: "When a node fails: undo, every node that this rollout changed goes back to what it ran before; stop, it stays as it is."
  default: undo
rollout.gate: What a node's own traffic must be like after a change, compared with before it.
rollout.gate.observe:
  {
    description: "How long to watch the traffic of changed services on each node; 0s: not at all. Default: about 10s on the first batch, 3s on the next nine.",
    examples: [10s],
  }
rollout.gate.maxErrorRateIncrease: { description: Share of failed requests that may be added., default: 0.01 }
rollout.gate.maxLatencyIncrease:
  {
    description: "Part of the 95th percentile of latency that may be added; 0.5 is half as much again.",
    default: 0.5,
  }
rollout.gate.minRequests: { description: Fewer requests than that are no evidence., default: 20 }
rollout.gate.accept: Paths at and below which answers may change from 2xx to 3xx or 4xx.
rollout.gate.unverified:
  { description: What follows if no client's request has verified a node's change., default: warn }
rollout.rehearsal: GET requests that a service gets before and after its change.
rollout.rehearsal.enabled: { description: Whether changes are rehearsed., default: true }
rollout.rehearsal.paths: Further paths, by service.
rollout.rehearsal.exclude: Paths at and below which nothing is requested.
rollout.watch:
  { description: "How long changed services are watched after the end; 0s: not at all.", default: 2m }
