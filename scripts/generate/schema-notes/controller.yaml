# Words for the keys of controller.yaml. Defaults come from the code.
cluster: The cluster that this controller manages.
cluster.name: Every spec names it. It can't change after the first start.
name: "This controller's name among several. Default: the host name."
dataDir: The controller's state. Protect it like private keys.
http: "Console, REST and /metrics."
http.listen: Address and port.
http.tls: "auto: TLS with the cluster's CA, except on loopback. off: for a proxy that handles TLS."
http.advertise:
  { description: Further names and addresses for the certificate., examples: [[shoal.example.com]] }
http.publicUrl:
  description: The address that people open. Links, cookies and logins use it.
  examples: ["https://shoal.example.com"]
http.trustedProxies:
  description: Addresses and networks of reverse proxies that set X-Forwarded-For.
  examples: [[127.0.0.1, 10.0.0.0/24]]
http.certificateFile:
  description: "Your own certificate for the console, followed by its chain (PEM). It is also used on loopback."
  examples: [/etc/shoal/console.crt]
http.keyFile: { description: Its key without a passphrase (PEM)., examples: [/etc/shoal/console.key] }
grpc: Agents, the shoal command and programs; always TLS, with a client certificate or a token.
grpc.listen: Address and port.
grpc.advertise:
  description: "Names and addresses that are sent to agents, before the host's own. The first is for the shoal command on other hosts."
  examples: [["controller.example.com:9898"]]
gossip: How nodes find and check each other.
gossip.listen: Address and port, UDP and TCP.
gossip.advertise:
  description: "Address for the nodes. Default: the listen address; for 0.0.0.0, the address in the nodes' network."
  examples: ["10.0.0.1:9896"]
gossip.encrypt: Encrypt with AES-256. Agents get the key when they join.
gossip.rotateOnRemoval: Replace the key when a node that knows it is removed.
blueprints:
  { description: "Directories of blueprints besides the built-in ones.", examples: [[/etc/shoal/blueprints]] }
apply: What happens to changes of the spec.
apply.unconfirmed: "For an unconfirmed change that removes running services or reverts changes of others: `stop` refuses it, `warn` continues. Default: `stop`; `warn` in clusters that are older than this setting."
apply.brokenAnswers: "For a change after which visitors can't use answers with 2xx, such as an empty page: `stop` fails it, `warn` continues. Default: `stop`; `warn` in clusters that were created without this setting."
apply.changedAnswers: "For a change after which answers move from 2xx to 3xx or 4xx: `stop` fails it, `warn` continues. Default: `stop`; `warn` in clusters that are older than this setting."
images: Images of containers.
images.allowedRegistries:
  description: "The registries that specs can use, with their ports as in the names of images. An empty list allows only archives. Default: all."
  examples: [[docker.io, "registry.example:5000"]]
log: The controller's own log.
log.level: Least severe messages that are written.
retention: How much is kept. Data over the age is deleted, and so is the oldest data over the size.
retention.logs: Log lines of the services. Over the size, the largest source loses its oldest lines.
retention.logs.age: Maximum age.
retention.logs.bytes: Disk space for all nodes together; at least 1MiB.
retention.stats: Samples of hosts and services.
retention.stats.age: Maximum age.
retention.stats.bytes: Disk space for all nodes together; at least 1MiB.
retention.traffic: Requests of all services.
retention.traffic.age: Maximum age.
retention.traffic.bytes: Disk space for all nodes together; at least 1MiB.
retention.audit: Records of who did what.
retention.audit.age: Maximum age.
retention.audit.bytes: Their size; at least 1MiB. Refused and started attempts may use another quarter of it.
store: Where the cluster's state is kept. By default, in the data directory.
store.etcd: An etcd that several controllers share.
store.etcd.endpoints: The client URLs of its members.
store.etcd.prefix: All keys of this cluster start with it. By default /shoal/.
store.etcd.caFile: The CA that signed etcd's certificates, in PEM format. By default, the public CAs.
store.etcd.certificateFile: A client certificate in PEM format. It is read again when it changes.
store.etcd.keyFile: The key of the client certificate.
store.etcd.user: A user of etcd with readwrite on the prefix.
store.etcd.passwordFile: A file with that user's password.
uploads: The releases from shoal deploy and shoal upload add.
uploads.maxBytes: Size of all uploads together. Further ones are refused.
uploads.keepUnused: How long an upload stays that no stored revision uses.
audit: Where else the audit log goes.
audit.syslog: A syslog server that gets every audit entry.
audit.syslog.url:
  {
    description: "Protocol, host and port. Default port: 514, or 6514 for TLS.",
    examples: ["tls://logs.example.com"],
  }
audit.syslog.facility: "Facility of the messages. Default: audit."
audit.syslog.caFile: "File with the CA of the server's certificate. Default: the public CAs."
audit.syslog.certificateFile: File with a client certificate, if the server requires one.
audit.syslog.keyFile: File with the client certificate's key.
retention.events: What happened in the cluster (shoal events).
retention.events.age: Maximum age.
retention.events.count: Maximum number of events.
retention.revisions: Which revisions are removed. Without it, all are kept.
retention.revisions.age: Maximum age.
retention.revisions.count: Maximum number of revisions.
license:
  description: "File with a license, in addition to the installed ones. It is read again when it changes, and at once on SIGHUP."
  examples: [/etc/shoal/license]
leaseTtl: "Maximum term of a node's lease; at least 1m. Default: the license's, or 7d without one."
secondFactor: "Authenticator apps and passkeys."
secondFactor.required: "Local users must set up a second factor at their next login."
certificateTtl: Lifetime of the certificates of nodes, the server and admin-credentials.json; at least 1h. They are renewed in the last third.
backup: Scheduled backups. They are made if folder or s3 is set.
backup.folder: { description: Folder for the backups., examples: [/var/backups/shoal] }
backup.every: Time between backups, at least 1m.
backup.keep: How many of this cluster's newest backups are kept. Other files are left alone.
backup.s3: S3-compatible storage for the backups.
backup.s3.url: { description: Address of the bucket., examples: ["https://s3.example.com/backups"] }
backup.s3.region: "Region of the bucket. Default: us-east-1."
backup.s3.prefix: Folder in the bucket.
backup.s3.accessKeyId: Id of the access key.
backup.s3.secretKeyFile: File with the secret access key.
acme: Certificates from ACME CAs.
acme.dnsProviders: Hooks that add and remove the TXT records of DNS-01 challenges.
acme.dnsProviders[].name: The name for --dns-provider.
acme.dnsProviders[].command: Program that is called with present or cleanup, the record's name, and its value.
acme.dnsProviders[].url: Address of a server that takes POST /present and /cleanup.
acme.dnsProviders[].user: User for basic authentication at that server.
acme.dnsProviders[].passwordFile: File with that user's password.
acme.dnsProviders[].timeout: "Time limit of each call, 1s to 30m. Default: 1m."
acme.dnsProviders[].propagationTimeout: "How long the records may take to appear, 1s to 30m. Default: 2m."
acme.dnsProviders[].resolvers: "DNS servers (host:port) that must have the records. Default: the zone's name servers."
sso: Login with an OpenID Connect provider.
sso.name: The provider's name on the login button.
sso.issuer:
  {
    description: "The provider's issuer, exactly as it writes it.",
    examples: ["https://id.example.com/realms/staff"],
  }
sso.clientId: Id of the client at the provider.
sso.clientSecretFile: File with the client's secret.
sso.clientAuth: "How the secret is sent. Default: basic."
sso.register: Whether the controller creates its own client at the provider.
sso.registrationTokenFile: File with the initial access token for the registration.
sso.caFile: File with the PEM certificates to trust for the provider.
sso.scopes: "Scopes to request besides openid. Default: profile, email."
sso.loginParameters:
  {
    description: Added to the address of the login page.,
    examples: [{ access_type: offline, prompt: consent }],
  }
sso.nameClaim: "The claim with the user's name. Default: preferred_username."
sso.roleClaim:
  {
    description: "Name or path of the claim with the roles. Default: groups.",
    examples: [realm_access.roles],
  }
sso.roles: Which values of the claim give which role. The highest role applies.
sso.roles[].value: A value of the role claim.
sso.roles[].role: The role that it gives.
sso.roles[].sites: Limits the role to these locations.
sso.roles[].services: Limits the role to these services.
sso.defaultRole: The role of people who match no rule. If unset, they are kept out.
sso.gracePeriod: "How long sessions last while the provider can't confirm them; at least 30s. Default: 1h."
sso.checkEvery: "The pause between two checks of the sessions; from 10s to 1d. Default: 20s."
alerts: When something is an alert, and who is notified.
alerts.after: Alerts are sent once they have lasted this long.
alerts.repeat: Time after which an alert that is still active is sent again; at least 1m.
alerts.errorRate: Largest acceptable share of failed requests, of a service or one of its nodes or backends.
alerts.minRequests: Errors and latency of fewer requests within 30 seconds aren't judged.
alerts.latencyFactor: Largest acceptable latency (p95), as a multiple of the usual latency in the hour before.
alerts.latencyFloor: Lower latencies are always acceptable.
alerts.diskUsed: Largest acceptable share of a disk in use.
alerts.memoryUsed: Largest acceptable share of memory in use.
alerts.console:
  {
    description: "Address of the console, for links in messages. Default: derived from http.",
    examples: ["https://shoal.example.com"],
  }
alerts.receivers: Where alerts are sent.
alerts.receivers[].webhook:
  {
    description: Address that messages are posted to as JSON.,
    examples: ["https://alerts.example.com/shoal"],
  }
alerts.receivers[].webhookFile:
  {
    description: "File with the address, if it is secret, as for Slack and Mattermost.",
    examples: [/etc/shoal/chat-address],
  }
alerts.receivers[].alertmanager:
  description: "Address of a Prometheus Alertmanager, which then decides about repetitions."
  examples: ["http://alertmanager.example.com:9093"]
alerts.receivers[].tokenFile: File with a bearer token for the webhook or Alertmanager.
alerts.receivers[].email:
  { description: E-mail address that messages are sent to., examples: [ops@example.com] }
alerts.receivers[].smtp:
  description: "Mail server. Port 465 uses TLS from the start, other ports if the server offers it."
  examples: ["mail.example.com:587"]
alerts.receivers[].from: "Sender of e-mails. Default: the address in email."
alerts.receivers[].helo: "Name in the greeting to the mail server. Default: the host's if it has a domain, otherwise the sender's domain."
alerts.receivers[].user: Login at the mail server or Alertmanager.
alerts.receivers[].passwordFile: File with that user's password. It is only sent to a mail server encrypted.
underAttack: Protection services that are asked for help in a flood.
underAttack.threshold: "What counts as a flood. Default: the mode is only started by hand."
underAttack.threshold.services:
  { description: Services whose requests on all nodes are added up., examples: [[lb]] }
underAttack.threshold.requestsPerSecond:
  { description: "The rate of a flood, including refused requests.", examples: [5000] }
underAttack.threshold.for: "The mode starts when the rate has lasted this long. Default: 30s."
underAttack.threshold.calm: "The mode ends when the rate has been lower for this long. Default: 5m."
underAttack.threshold.minimum: "The mode lasts at least this long, and longer if the flood returns. Default: 15m."
underAttack.check: "How often each provider is checked. Default: 1m."
underAttack.providers: Zones at Cloudflare, and webhooks.
underAttack.providers[].name: Identifies the provider in notices and metrics.
underAttack.providers[].cloudflareZone: ID of a zone at Cloudflare.
underAttack.providers[].api: "Address of Cloudflare's API. Default: https://api.cloudflare.com/client/v4."
underAttack.providers[].webhook: Address that start and stop are posted to as JSON.
underAttack.providers[].webhookFile: File with the address, if it is secret.
underAttack.providers[].tokenFile: File with Cloudflare's API token, or a bearer token for the webhook.
export: Other systems that get logs or metrics.
export[].name: Identifies the destination in notices and metrics. A new name starts with new data.
export[].otlp:
  {
    description: "Address of an OTLP/HTTP receiver, without /v1/logs.",
    examples: ["https://otel.example.com:4318"],
  }
export[].remoteWrite:
  {
    description: Address for Prometheus remote write.,
    examples: ["https://prometheus.example.com/api/v1/write"],
  }
export[].elasticsearch:
  { description: Address of Elasticsearch or OpenSearch., examples: ["https://search.example.com:9200"] }
export[].syslog:
  {
    description: "Protocol, host and port. Default port: 514, or 6514 for TLS.",
    examples: ["tls://logs.example.com"],
  }
export[].send: "What is sent. Default: all that the protocol can carry."
export[].services: Only the logs of these services.
export[].sources: Only the logs from these sources, such as access.
export[].interval: "Time between two samples of the metrics; at least 1s. Default: 30s."
export[].spool: "Disk for metrics that weren't sent yet; at least 1MiB. Default: 256MiB."
export[].labels: Labels for all metrics.
export[].index: "Index or data stream. Default: logs-shoal-default."
export[].facility: "Facility of the messages. Default: local0."
export[].headers: HTTP headers that aren't secret.
export[].headerFiles: Files with the values of secret HTTP headers.
export[].tokenFile: File with a bearer token.
export[].apiKeyFile: File with an encoded API key of Elasticsearch.
export[].user: User for basic authentication.
export[].passwordFile: File with that user's password.
export[].caFile: "File with the CA of the server's certificate. Default: the public CAs."
export[].certificateFile: File with a client certificate, if the server requires one.
export[].keyFile: File with the client certificate's key.
proxy: "HTTP proxy for the requests to other systems. Default: the environment's variables."
proxy.url: { description: Its address., examples: ["http://proxy.example.com:3128"] }
proxy.user: User for basic authentication at the proxy.
proxy.passwordFile: File with that user's password.
proxy.except:
  { description: "Domains, addresses and networks that are reached directly.", examples: [[corp.example]] }
