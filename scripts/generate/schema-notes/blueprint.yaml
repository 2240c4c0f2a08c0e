# Descriptions of the keys of blueprint.yaml. "[]" is an entry of a list; a step's keys stand below its type, shared ones below "*".
name: { description: The name by which specs refer to the blueprint., examples: [my-gateway] }
version:
  description: The blueprint's semantic version. A version's content can't change, so raise the number with each change.
  examples: [1.0.0]
description: What the blueprint runs, in one sentence.
feature:
  description: A feature that the license must include before a spec can start to use this blueprint.
  examples: [waf]
parameters: The values that a spec can set, by name. Templates read them as params.NAME.
parameters.*.type: The type of the value, as in JSON Schema.
parameters.*.description: What the parameter means. It is also the hint in the console's form.
parameters.*.secret: Marks the value as confidential. A cluster refuses a change that adds it as plain text.
parameters.*.refersTo: "`service`: the value names a service of the spec that requests go to. `call`: it names a service, and templates get the address of a local proxy to it. `certificate`: forms offer the stored certificates."
parameters.*.mappedBy: The value is a URL. If this other parameter maps its host to a service, templates get the URL of a local proxy to that service.
parameters.*.basic: Show this parameter when a form opens. If no parameter is marked, forms show the first five.
parameters.*.certificateFor: For a certificate, the key next to it that lists the host names which it must cover.
parameters.*.fallback: With certificateFor, the parameter whose certificate is used if this one isn't set.
parameters.*.insteadOf: Only for the parameter named upload. Lists the parameters, such as url, that shoal deploy removes when it sets upload.
parameters.*.keyOf: Name of another parameter, a mapping. The value is one of its keys, and forms offer those.
parameters.*.group: 'A noun such as `rule`. Until it is set, forms show it only under "Add a rule".'
parameters.*.formerName: Another name by which specs can set the parameter. Templates see only the present name.
parameters.*.default: The value to use if the spec sets none. A parameter without a default is required.
parameters.*.examples: Example values. shoal blueprint lint renders the templates with the first one if there is no default.
parameters.*.expected: Describes a valid value in words. Error messages show it instead of the pattern.
parameters.*.enum: The allowed values.
parameters.*.const: The only allowed value.
parameters.*.minimum: Minimum value.
parameters.*.maximum: Maximum value.
parameters.*.exclusiveMinimum: The value must be greater than this.
parameters.*.exclusiveMaximum: The value must be less than this.
parameters.*.multipleOf: The value must be a multiple of this.
parameters.*.pattern: Regular expression that a text has to match.
parameters.*.minLength: Minimum number of characters.
parameters.*.maxLength: Maximum number of characters.
parameters.*.items: Schema of a list's entries.
parameters.*.minItems: Minimum number of entries.
parameters.*.maxItems: Maximum number of entries.
parameters.*.uniqueItems: Refuse duplicate entries.
parameters.*.properties: Schemas of a mapping's values, by key.
parameters.*.required: Keys that a mapping must have.
parameters.*.additionalProperties: Schema for the values of keys that properties doesn't list. With false, such keys are refused.
parameters.*.propertyNames: Schema that the names of a mapping's keys must match.
parameters.*.minProperties: Minimum number of keys.
parameters.*.maxProperties: Maximum number of keys.
parameters.*.dependentRequired: For a key of a mapping, the other keys that it needs.
kind: What the blueprint is to other services, such as `load-balancer`. Keep this key when you copy a built-in blueprint that has it.
adapter: Names the code in Shoal that checks the parameters and compiles them to `params.compiled`. Keep this key when you copy a built-in blueprint that has it.
checks:
  description: "A file in templates/ that finds mistakes in a spec's parameters. Each line of its output is an error: `PATH: MESSAGE`."
  examples: [checks.liquid]
variables: Named texts to reuse in templates. Each is itself a template, and can use the others.
steps: The steps that set up a host, in order. A step is skipped if the host already matches it. Otherwise it is applied and verified, and is undone if a later step fails.
steps[].*.id: Name of the step, unique in the blueprint.
steps[].*.when:
  description: A Liquid condition. If it is false, the step is skipped.
  examples: ["supervisor == 'systemd'"]
steps[].*.timeout:
  description: Time limit for checking, applying or undoing the step. Each of the three gets the full time.
  examples: [60s]
steps[].*.path: { description: Absolute path; a template., examples: ["{{ service.directory }}/app.conf"] }
steps[].*.mode: { description: Octal permissions in quotes., examples: ["0644"] }
steps[].*.owner: "Name of the owning user. Default: the agent's user."
steps[].*.group: "Name of the owning group. Default: the agent's group."
steps[].*.notify: "Whether the service reloads or restarts after this step has changed something. Default: nothing."
steps[].*.content: The file's content, as a template. Set either content or template.
steps[].*.template: Name of the file in templates/ that provides the content. Set either content or template.
steps[].*.system: "Choose the id from the range for system accounts. Default: false."
steps[].*.command: "Program and arguments, each a template; no shell."
steps[].directory.type: Creates a directory.
steps[].directory.groupOf: A user whose primary group it gets, instead of group; a template.
steps[].file.type: Writes a file.
steps[].file.validate:
  description: Command that checks the new content before the file is replaced. {{ staged }} is the path of a temporary file with that content.
  examples: [[nginx, -t, -c, "{{ staged }}"]]
steps[].link.type: Creates a symbolic link.
steps[].link.target: The link's target, absolute or relative to the link's directory; a template.
steps[].group.type: Creates a group.
steps[].group.name: The group's name.
steps[].group.gid: "The group's id. Default: the next free one."
steps[].user.type: Creates a user without a password.
steps[].user.name: The user's name.
steps[].user.uid: "The user's id. Default: the next free one."
steps[].user.group: "Name of the primary group. Default: one with the user's name."
steps[].user.groups: The user's supplementary groups.
steps[].user.home: Path of the home directory. The step doesn't create it.
steps[].user.defaultHome: Home of a new user, or of one without a login whose /home/NAME doesn't exist. Other users keep theirs.
steps[].user.shell: { description: Login shell of a new user., default: /usr/sbin/nologin }
steps[].download.type: Downloads a file, and verifies its checksum.
steps[].download.url: The http or https URL of the file; a template.
steps[].download.headers: "Request headers, one `Name: value` per line; a template. They aren't sent after a redirect to another origin."
steps[].download.upload: Reference of an uploaded file, from the parameter named upload; a template. Unless it is empty, it replaces url and sha256.
steps[].download.sha256: SHA-256 of the file in hex; a template.
steps[].download.maxBytes: { description: Maximum size of the file in bytes., default: 1073741824 }
steps[].archive.type: Unpacks an archive that is on the host into a directory.
steps[].archive.source: "The archive: .tar, .tar.gz, .tgz or .zip; a template."
steps[].archive.path: The directory to unpack into. The step replaces its whole content.
steps[].archive.strip:
  description: Number of leading directories to remove from the paths in a tar archive.
  default: 0
steps[].archive.creates: A path inside the directory that must exist after unpacking.
steps[].archive.maxBytes:
  description: Maximum total size of the unpacked files in bytes.
  default: 2147483648
steps[].archive.normalize: Make files readable that the packer's umask has closed, leave out a Mac's metadata files, and replace a fixed modification time.
steps[].archive.keepPrivate: With normalize, files that others can't read stay so, unless most files are like that.
steps[].archive.maxEntries:
  { description: "Maximum number of files, directories and links.", default: 100000 }
steps[].hosts.type: Adds a line to /etc/hosts.
steps[].hosts.address: "IPv4 or IPv6 address; a template."
steps[].hosts.names: "Host names, each a template."
steps[].wait.type: Waits until a check succeeds. Set exactly one of port, url and command.
steps[].wait.port: Wait until this port, or host:port, accepts TCP connections; a template.
steps[].wait.url: Wait until a GET of this URL returns 2xx or 3xx, or until tcp://HOST:PORT accepts connections; a template.
steps[].wait.command: Wait until this command exits with 0. Each word is a template.
steps[].wait.interval: { description: Time between two tries., default: 1s }
steps[].dropin.type: Writes a drop-in file for a systemd unit.
steps[].dropin.unit: { description: The unit; a template., examples: [nginx.service] }
steps[].dropin.name: Name of the drop-in without .conf.
steps[].dropin.notify:
  description: What the service does after the drop-in has changed.
  default: restart
steps[].package.type: Installs a package.
steps[].package.name: The package's name, or a parameter with a list of names.
steps[].package.version: "Exact version. Default: any installed one, else the newest."
steps[].package.belowVersion: The first version that isn't known to work. Without `version`, the step installs the newest one before it.
steps[].package.minVersion: Oldest version that works, without epoch and revision. Hosts with an older one are refused.
steps[].package.startUnits:
  description: If false, the services and sockets of newly installed packages are stopped and disabled.
  default: true
steps[].package.alternatives: Packages that also satisfy the step, if the named one is missing or too old.
steps[].package.hint: The remedy to show if a host's sources have no suitable package.
steps[].package.manager: "The package manager. Default: dnf on Red Hat and related systems, otherwise apt. yum means dnf."
steps[].selinux.type: Sets the SELinux booleans and port types that the service needs.
steps[].selinux.booleans: Booleans to turn on, each a template. Empty ones are ignored.
steps[].selinux.ports: TCP ports that the service listens on. Each entry is a template for one port per line. Empty lines are ignored.
steps[].selinux.portTypes: "The SELinux types that the ports may have. A port with none of them gets the first. Default: http_port_t, http_cache_port_t."
steps[].unit.type: Enables, disables, starts or stops a systemd unit.
steps[].unit.unit: { description: The unit; a template., examples: [nginx.service] }
steps[].unit.enabled: Whether the unit should start at boot.
steps[].unit.state: Whether the unit should be running.
steps[].exec.type: Runs a command, unless its check exits with 0.
steps[].exec.check: Command that exits with 0 if there is nothing to do. Without a check, the step runs each time the node gets a new configuration.
steps[].exec.undo: Command that reverses the step during a rollback.
steps[].exec.directory: Working directory; a template.
steps[].exec.environment: Environment variables.
steps[].adopted.type: Manages the configuration files of a program that ran on the host before Shoal. The program keeps running when the service is removed.
steps[].adopted.program: The main process of the service's unit.
steps[].adopted.files: The files by path, as JSON; a template.
steps[].adopted.secrets: Values of the placeholders in the files, as JSON; a template.
steps[].adopted.overwrite: Whether the takeover may change files; a template for true or false.
steps[].service.type: Starts the service's process, and reloads or restarts it after a change. It must be the last step.
steps[].service.validate: Command that must exit with 0 before each start, reload and restart.
process: How the process is run.
process.container: Runs an image with podman. Each value can be a template. If the field doesn't take a text, the template must render to JSON.
process.container.image:
  description: "The image's name; it can only use params."
  examples: ["quay.io/keycloak/keycloak:26.0"]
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
process.container.workingDirectory: "Working directory in the container. Default: the image's."
process.container.hostname: "Host name in the container. Default: the host's, or shoal-SERVICE with the network bridge."
process.container.memory: { description: "Memory limit. Default: none.", examples: [512MiB] }
process.container.cpus: "Limit of processor time, in cores. Default: none."
process.container.pids: { description: Limit of processes and threads., default: 4096 }
process.container.readOnly:
  description: "Only volumes, /run, /tmp and /var/tmp are writable."
  default: false
process.container.healthCommand: Command in the container that exits with 0 if it is healthy. It replaces health.
process.container.startTimeout: How long the container may take to become healthy. It replaces health.deadline.
process.container.startCheck: A command on the host that must succeed before each start, also of a task.
process.container.reloadCheck: Command in the container that tests changed files before reloadSignal is sent.
process.container.reloadSignal: "Signal that reloads the program: SIGHUP, SIGUSR1 or SIGUSR2. Without it, changed files and secrets restart the container."
process.container.stopSignal: "Signal for a graceful stop. Default: the image's."
process.container.stopTimeout:
  description: How long the container may take to stop before it gets SIGKILL; at most 24h.
  default: 30s
process.unit:
  description: "The service's systemd unit, for agents with `supervisor: systemd`; a template."
  examples: [nginx.service]
process.command: "Program and arguments, for agents with `supervisor: process`. Each is a template. The program must stay in the foreground."
process.environment: "Environment variables, for agents with `supervisor: process`. Each is a template."
process.reloadSignal: Signal that makes the process reload its configuration. Without it, the process is restarted instead.
process.stopSignal: { description: Signal for a graceful stop., default: SIGTERM }
process.stopTimeout:
  description: How long the process may take to stop before it gets SIGKILL.
  default: 30s
peers: The service's nodes share state. The spec must name them, and rollouts change them one at a time.
peers.counts: { description: "The numbers of nodes that are allowed. Default: any.", examples: [[1, 3, 5]] }
peers.quorum: "How many nodes must keep running: more than half, or at least half. Default: majority with health.primary, otherwise none."
peers.immutable:
  description: "Parameters that can't be changed while the service runs."
  examples: [[peerPort]]
peers.certificate:
  description: "The parameter with the certificate by which the nodes recognize each other."
  examples: [certificate]
peers.voters:
  description: "The parameter that lists the nodes which count for the quorum, but hold no data and get no requests."
  examples: [voters]
ports: Ports that the service needs for itself. Before a change, Shoal checks that nothing else uses them.
ports[].name: { description: One word for the port's purpose., examples: [http] }
ports[].port:
  description: A template for one port per line. Empty lines and 0 are ignored.
  examples: ["{{ params.listenPort }}"]
ports[].address: "IP address that the service listens on; a template. Default, or when empty: all IPv4 addresses."
ports[].protocol: { description: The port's transport protocol., default: tcp }
ports[].when: A Liquid condition. If it is false, the service doesn't use this port.
replaces: Existing configuration files that the program stops using once Shoal manages it. shoal plan --on-nodes warns about them.
replaces[].path:
  description: Path of a file or folder; a template. Its last part can contain the wildcard *.
  examples: ["/etc/nginx/sites-enabled/*"]
replaces[].keep: Advice for the warning, on how to keep using these files; a template.
replaces[].when: A Liquid condition. If it is false, this entry is ignored.
follows: Files and host names that can change outside Shoal, and that the program only reads when it starts or reloads. When one changes, the agent runs the service step's validate, and reloads the service.
follows.files:
  description: Files or folders to watch, one per line; a template. Shoal also warns before certificates in them expire.
  examples: ["{{ certificatePath }}"]
follows.ports: The templates use each member's `port`, so pools follow a service that changes its main port.
follows.hosts: Host names to watch for new addresses, one per line; a template.
follows.notify:
  description: Whether the service reloads or restarts after such a change.
  default: reload
publishes:
  description: "Where the service publishes its signing keys, so that the agent can confirm them. A template with one line for each set of keys: its path, a space, and the URL."
  examples: ["{{ params.signingKey }} http://127.0.0.1:8080/jwks.json"]
addresses:
  description: "The URLs or host:port that people open, one per line: a template with only params and host. Default: from ports."
  examples: ["https://{{ host }}:{{ params.listenPort }}/admin"]
health: The service's health check. Without one, every change passes as healthy.
health.url: The service is healthy if a GET of this URL returns 2xx or 3xx, or if tcp://HOST:PORT accepts connections; a template.
health.host: The Host header of the check; a template. If this key is set, the check also sends the headers that the service's load balancers send. If it renders to nothing, the names of their virtual hosts are used.
health.probes: Additional URLs that must answer after a change.
health.primary: "A URL that only answers 2xx or 3xx on the primary. { address: SERVICE } leads to that node."
health.unit: A systemd unit of the type oneshot that must also succeed; a template. It runs every 5 seconds, and gets at least 10. With one, url may render to nothing.
health.interval: { description: Time between two checks., default: 2s }
health.timeout: { description: Time limit of each check., default: 2s }
health.healthyFor:
  description: How long the service must stay healthy after a change for the change to succeed.
  default: 2s
health.provedByTraffic:
  description: "After a reload, enough good requests end healthyFor early."
  default: false
health.deadline:
  description: A change is rolled back if the service isn't healthy within this time.
  default: 30s
drain: Takes the node out of the load balancers before a change interrupts the service.
drain.on: { description: "When to drain: only before a restart, or before every change.", default: restart }
drain.quiet:
  description: The drain is complete when the service has had no request for this long.
  default: 1s
drain.from: Id of the first step that can disturb the process. Those before it run without a drain.
drain.settle:
  description: Minimum duration of a drain that load balancers don't confirm, which gives them time to notice it.
  default: 3s
drain.minimum: Minimum duration of a drain that all load balancers confirm. By default, it is settle if you set that, and otherwise 0s.
drain.grace: { description: How long streams and WebSockets may continue during a drain., default: 10s }
drain.timeout: >-
  Maximum duration of a drain. The change then continues even if requests still arrive or are open, but fails if a load
  balancer still uses the node. By default, new
  requests get 30s to stop, and open ones then get the load balancers' readTimeout plus 30s.
drain.handOver: Command that passes this node's work to others before a restart or removal. If it fails, so does the change.
drain.surge: A temporary second copy, which serves while the only instance restarts.
drain.surge.unit: The systemd unit of the copy; a template.
drain.surge.port: The port of the copy; a template. With 0, there is no copy.
drain.surge.replaces: The instance's port whose requests the copy gets; a template.
drain.checksNeeds: Also drain the service while only this node reaches no primary through a Redis service or client in its `needs`.
drain.guards: Another service on the node, to which this one directs clients; a template. `handOver` also runs before that service is restarted or removed.
metrics: Where the service's own metrics come from.
metrics[].type: The format of the metrics.
metrics[].url: The URL to read the metrics from; a template.
metrics[].when: A Liquid condition. If it is false, these metrics aren't collected.
logs: Where the service's log lines come from.
logs[].source: { description: Name of the source in shoal logs., examples: [access] }
logs[].file: "Path of a file to follow; a template. Exactly one of file, unit and stdout."
logs[].unit: systemd unit whose journal is read; a template.
logs[].reopenedBy: The pid file of a process that reopens the file on SIGUSR1. The agent then rotates a bounded file instead of trimming it.
logs[].bounded: Keep the file and its rotated copies within logFiles.maxBytes of agent.yaml. The program must append to it.
logs[].stdout: "Collect the process's own output, for agents with `supervisor: process`."
logs[].container: The container's output stream to collect.
logs[].parser:
  description: The format of the lines, by which they are parsed into fields.
  default: plain
logs[].traffic: Marks this as an access log with one line per request. Traffic metrics, drains and the traffic gate use it.
logs[].traffic.status: Name of the parsed field with the HTTP status.
logs[].traffic.seconds: Name of the parsed field with the time to answer in seconds.
logs[].traffic.refused: Name of the parsed field that has the value `limit` if the license's rate limit refused the request.
logs[].traffic.path: { description: Name of the parsed field with the requested path., default: path }
logs[].traffic.backend:
  description: "Name of the parsed field with the address (host:port) of the server that answered."
  default: upstream
logs[].traffic.backendStatus:
  description: Name of the parsed field with that server's HTTP status.
  default: upstreamStatus
logs[].traffic.client:
  description: Name of the parsed field with the client's IP address.
  default: client
logs[].when: A Liquid condition. If it is false, this log isn't collected.
actions: Commands that operators can start with shoal service run.
actions[].name: { description: Name of the action., examples: [switchover] }
actions[].description: What the action does.
actions[].command: The command, which runs on one node. The parameters are appended to it. Each word is a template.
actions[].parameters: Values that the operator gives, in the order of the command's arguments.
actions[].parameters[].name: Name of the parameter.
actions[].parameters[].description: What the value is for.
actions[].parameters[].type:
  description: "flag: true or false; file: the path of an uploaded file."
  default: text
actions[].parameters[].option: The flag to put before the value on the command line. Without it, a text is passed as a positional argument.
actions[].parameters[].required: { description: The operator must give it., default: false }
actions[].role: { description: The minimum role that is needed to run the action., default: operator }
actions[].node:
  description: "The node on which the action runs: any, the primary, or one that the operator names."
  default: any
actions[].confirm: A warning that the operator must confirm. The command then gets --yes.
actions[].previews: { description: "Without --yes, the command only shows what it would do.", default: false }
actions[].previewExitCode: With `previews`, only this exit code asks for the confirmation, and 0 means that the action has run without one. By default, 0 and 1 both ask.
actions[].input: Describes a file of any size that the command gets as its standard input.
actions[].output: Describes a file of any size that the command writes to its standard output. It needs the role admin.
actions[].revealsSecrets: { description: Secrets in its output aren't hidden., default: false }
actions[].timeout: { description: Time limit of the command; at most 24h., default: 10m }
tasks: How the tasks of a service run. A blueprint with a container doesn't need it.
tasks.version: The parameters that make up the service's version.
tasks.before: Id of the step that switches the service to a new version. Tasks are ready before it.
tasks.settings: Template for lines in the section [Service] of each task's unit.
charts: The charts on the service's page.
charts[].title: { description: Title of the chart., examples: [Open connections] }
charts[].metric:
  description: One of the service's own metrics. A counter (_total) is shown per second.
  examples: [connections]
charts[].unit:
  description: "bytes, seconds, ratio (0 to 1), or what is counted."
  examples: [connections]
reports: Tables that nodes make on request, for shoal service report and the console.
reports[].name: { description: Name of the report., examples: [replication] }
reports[].description: What the report shows.
reports[].command: Prints a JSON list of rows, and changes nothing; each word is a template.
reports[].from:
  description: With `each`, every node reports on itself. With `one`, a single node reports on all.
  default: each
reports[].timeout: { description: Time limit of the command., default: 30s }
