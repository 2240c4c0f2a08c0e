# Words for the keys of blueprint.yaml. "[]" is an entry of a list; a step's keys stand below its type, shared ones below "*".
name: { description: What specs call it., examples: [my-gateway] }
version:
  {
    description: "Semantic version. One that is in use never changes: raise it with each change.",
    examples: [1.0.0],
  }
description: What it is, in one sentence.
feature:
  { description: The feature that a license must include for a spec to begin to use it., examples: [waf] }
parameters: What a spec can set, by name. Templates know them as params.NAME.
parameters.*.type: Kind of value.
parameters.*.description: What it is for, in one sentence.
parameters.*.secret: "Its value is to be kept secret: a plan warns when it is given as plain text."
parameters.*.refersTo: "`service`: the value names a service of the spec that requests go to. `certificate`: forms offer the stored certificates."
parameters.*.basic: Forms show it from the start. If no parameter has it, they show the first five.
parameters.*.certificateFor: The sibling that lists the host names which a certificate in this place must cover.
parameters.*.fallback: With certificateFor, the parameter whose certificate is used if this place isn't set.
parameters.*.insteadOf: Only for the parameter upload. shoal deploy sets it, and removes these other sources.
parameters.*.keyOf: The value is a key of this other parameter. Forms offer those keys.
parameters.*.group: 'A noun such as `rule`. Until it is set, forms show it only under "Add a rule".'
parameters.*.formerName: Another name by which specs can set the parameter. Templates see only the present name.
parameters.*.default: Value where the spec gives none; without it the parameter is required.
parameters.*.examples: Values for people, and for shoal blueprint lint to try the templates with.
parameters.*.expected: "What a value has to be, in words; stands in error messages in place of pattern."
parameters.*.enum: The values that it may have.
parameters.*.const: The one value that it may have.
parameters.*.minimum: Least value.
parameters.*.maximum: Greatest value.
parameters.*.exclusiveMinimum: It has to be greater than this.
parameters.*.exclusiveMaximum: It has to be less than this.
parameters.*.multipleOf: It has to be a multiple of this.
parameters.*.pattern: Regular expression that a text has to match.
parameters.*.minLength: Least number of characters.
parameters.*.maxLength: Greatest number of characters.
parameters.*.items: Schema of a list's entries.
parameters.*.minItems: Least number of entries.
parameters.*.maxItems: Greatest number of entries.
parameters.*.uniqueItems: No entry may come twice.
parameters.*.properties: Schemas of a mapping's keys.
parameters.*.required: Keys that a mapping must have.
parameters.*.additionalProperties: "Schema of a mapping's other keys; false: there are none."
parameters.*.propertyNames: Schema of a mapping's keys themselves.
parameters.*.minProperties: Least number of keys.
parameters.*.maxProperties: Greatest number of keys.
parameters.*.dependentRequired: For a key of a mapping, the other keys that it needs.
adapter: Built-in code that checks the parameters of a copy of this built-in blueprint, and compiles them to `params.compiled`.
checks:
  description: "A file in templates/ that finds mistakes in a spec's parameters. Each line of its output is an error: `PATH: MESSAGE`."
  examples: [checks.liquid]
variables: "Texts that several places use, by name: templates, which may use each other."
steps: "What has to hold on a host, in this order. Each is checked, done if need be, checked again, and undone when a later one fails."
steps[].*.id: Name of the step, unique in the blueprint.
steps[].*.when:
  {
    description: Liquid condition; the step is skipped where it doesn't hold.,
    examples: ["supervisor == 'systemd'"],
  }
steps[].*.timeout: { description: "How long each of checking, doing and undoing may take.", examples: [60s] }
steps[].*.path: { description: Absolute path; a template., examples: ["{{ service.directory }}/app.conf"] }
steps[].*.mode: { description: Octal permissions in quotes., examples: ["0644"] }
steps[].*.owner: "User by name. Default: the agent's own."
steps[].*.group: "Group by name. Default: the agent's own."
steps[].*.notify: "What a change asks of the service's process. Default: nothing."
steps[].*.content: The text itself, a template. Exactly one of content and template.
steps[].*.template: Name of a file below templates/. Exactly one of content and template.
steps[].*.system: "The id is taken from those of the system. Default: false."
steps[].*.command: "Program and arguments, each a template; no shell."
steps[].directory.type: A directory exists.
steps[].file.type: A file holds a text.
steps[].file.validate:
  description: "Command that judges the new content, at {{ staged }}, before anything is touched."
  examples: [[nginx, -t, -c, "{{ staged }}"]]
steps[].link.type: A symbolic link leads to a target.
steps[].link.target: "Where it leads, absolute or relative to its directory; a template."
steps[].group.type: A group exists.
steps[].group.name: Its name.
steps[].group.gid: "Its id. Default: the next free one."
steps[].user.type: A user exists, without a password.
steps[].user.name: The user's name.
steps[].user.uid: "The user's id. Default: the next free one."
steps[].user.group: "Name of the primary group. Default: one with the user's name."
steps[].user.groups: Further groups.
steps[].user.home: Home directory; it isn't made.
steps[].user.shell: { description: Login shell of a new user., default: /usr/sbin/nologin }
steps[].download.type: A file from the network has this checksum.
steps[].download.url: "http or https; a template."
steps[].download.headers: "Lines of Name: value, which only the origin of url gets; a template."
steps[].download.upload: The parameter upload; a template. Unless it is empty, it replaces url and sha256.
steps[].download.sha256: SHA-256 of the file in hex; a template.
steps[].download.maxBytes: { description: Longest file that is taken., default: 1073741824 }
steps[].archive.type: A directory holds what an archive on the host holds.
steps[].archive.source: "The archive: .tar, .tar.gz, .tgz or .zip; a template."
steps[].archive.path: The directory; it belongs to this step.
steps[].archive.strip:
  { description: Leading directories that are taken off the names in a tar archive., default: 0 }
steps[].archive.creates: A path below the directory that has to be there afterwards.
steps[].archive.maxBytes: { description: Most bytes that the files may have together., default: 2147483648 }
steps[].archive.maxEntries: { description: "Most files, directories and links.", default: 100000 }
steps[].hosts.type: A line of /etc/hosts gives an address these names.
steps[].hosts.address: "IPv4 or IPv6 address; a template."
steps[].hosts.names: "Host names, each a template."
steps[].wait.type: "Something answers: exactly one of port, url and command."
steps[].wait.port: "A TCP connection is accepted at this port, or host:port; a template."
steps[].wait.url: GET answers 2xx or 3xx, or tcp://HOST:PORT accepts connections; a template.
steps[].wait.command: "It exits with 0; each word a template."
steps[].wait.interval: { description: Time between two tries., default: 1s }
steps[].dropin.type: A drop-in of a systemd unit holds a text.
steps[].dropin.unit: { description: The unit; a template., examples: [nginx.service] }
steps[].dropin.name: Name of the drop-in without .conf.
steps[].dropin.notify: { description: What a change asks of the service's process., default: restart }
steps[].package.type: A package is installed.
steps[].package.name: The package's name, or a parameter with a list of names.
steps[].package.version: "Exact version. Default: any installed one, else the newest."
steps[].package.minVersion: Oldest version that works, without epoch and revision. Hosts with an older one are refused.
steps[].package.alternatives: Packages that also satisfy the step, if the named one is missing or too old.
steps[].package.hint: The remedy to show if a host's sources have no suitable package.
steps[].package.manager: "Default: dnf on Red Hat's family, otherwise apt. yum means dnf."
steps[].selinux.type: SELinux allows what the service needs.
steps[].selinux.booleans: Booleans to turn on, each a template. Empty ones are ignored.
steps[].selinux.ports: TCP ports that the service listens on. Each entry is a template for one port per line. Empty lines are ignored.
steps[].selinux.portTypes: "A port with none of these types gets the first. Default: http_port_t, http_cache_port_t."
steps[].unit.type: "A systemd unit is enabled or not, started or not."
steps[].unit.unit: { description: The unit; a template., examples: [nginx.service] }
steps[].unit.enabled: Whether it starts at boot.
steps[].unit.state: Whether it runs.
steps[].exec.type: A command runs unless its check exits with 0.
steps[].exec.check: "Exits with 0 when there is nothing to do. Without it the command runs with each new manifest."
steps[].exec.undo: Command that takes back what the command did.
steps[].exec.directory: Working directory; a template.
steps[].exec.environment: Environment variables.
steps[].adopted.type: The configuration files of a program that already runs. It keeps running when the service is removed.
steps[].adopted.program: The main process of the service's unit.
steps[].adopted.files: The files by path, as JSON; a template.
steps[].adopted.secrets: Values of the placeholders in the files, as JSON; a template.
steps[].adopted.overwrite: Whether the takeover may change files; a template for true or false.
steps[].service.type: "The process runs with the files on disk: always the last step."
steps[].service.validate: Command that must exit with 0 before each start, reload and restart.
process: How the process is run.
process.container: Runs an image with podman. Each value can be a template; in place of anything but a text, it must render to JSON.
process.container.image:
  { description: "The image's name; it can only use params.", examples: ["quay.io/keycloak/keycloak:26.0"] }
process.container.registry: "Template for username, password, ca and insecure, as JSON; it can only use params."
process.container.entrypoint: "Program and its first arguments. Default: the image's."
process.container.command: "Arguments of the entrypoint. Default: the image's."
process.container.environment: Environment variables. They can't contain secrets.
process.container.secretEnvironment: Variables with secrets. podman inspect shows them to root.
process.container.permissions: Mode and owner of files and secrets, by path in the container.
process.container.permissions.*.mode: { description: Octal permissions., default: "0444" }
process.container.permissions.*.owner: "UID or UID:GID. Default: root."
process.container.secrets: Contents of the files in /run/secrets, by name.
process.container.files: Contents of read-only files, by their path in the container.
process.container.volumes: Storage, each with one of name, hostPath and tmpfs.
process.container.volumes[].path: Absolute path in the container.
process.container.volumes[].name: A volume on the host that outlives the container and the service.
process.container.volumes[].hostPath: An existing file or directory of the host.
process.container.volumes[].tmpfs: { description: Size of a file system in memory., examples: [64MiB] }
process.container.volumes[].readOnly: { description: The container can't write to it., default: false }
process.container.network: { description: "host, or bridge for a network of its own.", default: host }
process.container.ports: Published ports; they need the network bridge.
process.container.ports[].port: Port on the host.
process.container.ports[].containerPort: "Port in the container. Default: the same."
process.container.ports[].address: "IP address of the host. Default: all IPv4 addresses."
process.container.ports[].protocol: { description: tcp or udp., default: tcp }
process.container.user: "USER or USER:GROUP in the container. Default: the image's."
process.container.workingDirectory: "In the container. Default: the image's."
process.container.hostname: "In the container. Default: the host's, or shoal-SERVICE with the network bridge."
process.container.memory: { description: "Memory limit. Default: none.", examples: [512MiB] }
process.container.cpus: "Limit of processor time, in cores. Default: none."
process.container.pids: { description: Limit of processes and threads., default: 4096 }
process.container.readOnly:
  { description: "Only volumes, /run, /tmp and /var/tmp are writable.", default: false }
process.container.healthCommand: Command in the container that exits with 0 if it is healthy. It replaces health.
process.container.startTimeout: Replaces health.deadline.
process.container.reloadCheck: Command in the container that tests changed files before reloadSignal is sent.
process.container.reloadSignal: SIGHUP, SIGUSR1 or SIGUSR2. Without it, changed files and secrets restart the container.
process.container.stopSignal: "Signal for a graceful stop. Default: the image's."
process.container.stopTimeout: { description: Then SIGKILL; at most 24h., default: 30s }
process.unit: { description: Supervisor systemd; a template., examples: [nginx.service] }
process.command: "Supervisor process: program and arguments, each a template; stays in the foreground."
process.environment: "Supervisor process: environment variables, each a template."
process.reloadSignal: Signal that makes the process take its configuration anew; without it a reload is a restart.
process.stopSignal: { description: Signal for a graceful stop., default: SIGTERM }
process.stopTimeout: { description: Then SIGKILL., default: 30s }
peers: The service's nodes share state. The spec must name them, and rollouts change them one at a time.
peers.counts: { description: "The numbers of nodes that are allowed. Default: any.", examples: [[1, 3, 5]] }
peers.quorum: "How many nodes must keep running: more than half, or at least half. Default: majority with health.primary, otherwise none."
peers.immutable:
  { description: "Parameters that can't be changed while the service runs.", examples: [[peerPort]] }
peers.certificate:
  {
    description: "The parameter with the certificate by which the nodes recognize each other.",
    examples: [certificate],
  }
ports: Ports that the service needs for itself. Before a change, Shoal checks that nothing else uses them.
ports[].name: { description: "What it is for, in a word.", examples: [http] }
ports[].port:
  description: A template for one port per line. Empty lines and 0 are ignored.
  examples: ["{{ params.listenPort }}"]
ports[].address: "IP address that the service listens on; a template. Default, or when empty: all IPv4 addresses."
ports[].protocol: { description: Kind of port., default: tcp }
ports[].when: Liquid condition; the port isn't used where it doesn't hold.
replaces: Files that the service's program may use on a host before Shoal comes, and doesn't use afterwards. A dry run names them.
replaces[].path:
  {
    description: "A file, a folder, or several files by a * in the last part; a template.",
    examples: ["/etc/nginx/sites-enabled/*"],
  }
replaces[].keep: A sentence that says how to keep them; a template.
replaces[].when: Liquid condition; nothing is replaced where it doesn't hold.
follows: What the service's program reads only when it starts or reloads, and others change. It is reloaded then, after the service step's validate.
follows.files:
  {
    description: "Files or folders, one in a line; a template. Certificates in them are watched for their end.",
    examples: ["{{ certificatePath }}"],
  }
follows.hosts: "Host names, one in a line, whose addresses the program looks up; a template."
follows.notify: { description: What a change asks of the process., default: reload }
publishes:
  description: "Where the service serves its signing keys, so that the agent can confirm them: a template for lines PATH URL."
  examples: ["{{ params.signingKey }} http://127.0.0.1:8080/jwks.json"]
addresses:
  description: "The URLs or host:port that people open, one per line: a template with only params and host. Default: from ports."
  examples: ["https://{{ host }}:{{ params.listenPort }}/admin"]
health: When the service counts as healthy. Without it any change counts as a good one.
health.url: "GET answers 2xx or 3xx; a template."
health.host: "The Host header; a template. With this key, the check sends the headers of the service's load balancers; if it is empty, also their names."
health.probes: Further URLs that must answer during a gate.
health.primary: "A URL that only answers 2xx or 3xx on the primary. { address: SERVICE } leads to that node."
health.interval: { description: Time between two checks., default: 2s }
health.timeout: { description: Longest wait for an answer., default: 2s }
health.healthyFor: { description: It must have been healthy for that long to pass a gate., default: 2s }
health.provedByTraffic:
  { description: "After a reload, enough good requests end healthyFor early.", default: false }
health.deadline: { description: A gate fails when health isn't reached in that time., default: 30s }
drain: Requests are led away before the service is disturbed.
drain.on: { description: "What disturbs the service: a restart, or any change.", default: restart }
drain.quiet: { description: How long there must have been no request., default: 1s }
drain.from: Id of the first step that can disturb the process. Those before it run without a drain.
drain.settle: { description: "Shortest wait: balancers learn of it in that time.", default: 3s }
drain.timeout: { description: After that long it goes on in spite of requests., default: 30s }
drain.handOver: Command that passes this node's work to others before a restart or removal. If it fails, so does the change.
drain.surge: A temporary second copy, which serves while the only instance restarts.
drain.surge.unit: The systemd unit of the copy; a template.
drain.surge.port: The port of the copy; a template. With 0, there is no copy.
drain.surge.replaces: The instance's port whose requests the copy gets; a template.
drain.guards: Another service of the node, to which this one brings clients; a template. `handOver` also runs before that one is restarted or removed.
metrics: Where the service's own metrics come from.
metrics[].type: What is read there.
metrics[].url: Where; a template.
metrics[].when: Liquid condition; nothing is read where it doesn't hold.
logs: Where the service's log lines come from.
logs[].source: { description: Name of the source in shoal logs., examples: [access] }
logs[].file: "Path of a file to follow; a template. Exactly one of file, unit and stdout."
logs[].unit: systemd unit whose journal is read; a template.
logs[].bounded: Keep the file and its rotated copies within logFiles.maxBytes of agent.yaml. The program must append to it.
logs[].stdout: The process's own output (supervisor process).
logs[].container: An output of process.container.
logs[].parser: { description: How a line is taken apart., default: plain }
logs[].traffic: "The service's requests are counted from these lines."
logs[].traffic.status: Name of the parsed field with the HTTP status.
logs[].traffic.seconds: Name of the parsed field with the time to answer in seconds.
logs[].traffic.refused: Name of the parsed field that is `limit` in requests that were refused for the limit of the lease.
logs[].traffic.path: { description: Name of the parsed field with the requested path., default: path }
logs[].traffic.backend:
  {
    description: "Name of the parsed field with the address (host:port) of the server that answered.",
    default: upstream,
  }
logs[].traffic.backendStatus:
  { description: Name of the parsed field with that server's HTTP status., default: upstreamStatus }
logs[].traffic.client:
  { description: Name of the parsed field with the client's IP address., default: client }
logs[].when: Liquid condition; the source is left out where it doesn't hold.
actions: What operators can have the service do with shoal service run.
actions[].name: { description: Name of the action., examples: [switchover] }
actions[].description: What the action does.
actions[].command: Runs on one node, with the parameters at its end; each word is a template.
actions[].parameters: Values that the operator gives, in the order of the command's arguments.
actions[].parameters[].name: Name of the parameter.
actions[].parameters[].description: What the value is for.
actions[].parameters[].type:
  { description: "flag: true or false; file: the path of an uploaded file.", default: text }
actions[].parameters[].option: The command's option for it. Without it, a text is an argument of its own.
actions[].parameters[].required: { description: The operator must give it., default: false }
actions[].role: { description: The least role that may run it., default: operator }
actions[].node: { description: "Where it runs; named: the operator must choose.", default: any }
actions[].confirm: What the operator must accept. The command then gets --yes.
actions[].previews: { description: "Without --yes, the command only shows what it would do.", default: false }
actions[].revealsSecrets: { description: Secrets in its output aren't hidden., default: false }
actions[].timeout: { description: Time limit of the command; at most 1h., default: 10m }
tasks: How the tasks of a service run. A blueprint with a container doesn't need it.
tasks.version: The parameters that make up the service's version.
tasks.before: Id of the step that switches the service to a new version. Tasks are ready before it.
tasks.settings: Template for lines in the section [Service] of each task's unit.
charts: The charts on the service's page.
charts[].title: { description: Title of the chart., examples: [Open connections] }
charts[].metric:
  {
    description: One of the service's own metrics. A counter (_total) is shown per second.,
    examples: [connections],
  }
charts[].unit: { description: "bytes, seconds, ratio (0 to 1), or what is counted.", examples: [connections] }
reports: Tables that nodes make on request, for shoal service report and the console.
reports[].name: { description: Name of the report., examples: [replication] }
reports[].description: What the report shows.
reports[].command: Prints a JSON list of rows, and changes nothing; each word is a template.
reports[].from:
  { description: "each: every node reports on itself; one: any node reports on all.", default: each }
reports[].timeout: { description: Time limit of the command., default: 30s }
