# Descriptions of the keys of controller.yaml. Defaults come from the code.
cluster: The cluster that this controller manages.
cluster.name: The cluster's name, which every spec must give in `cluster`. It can't change after the controller's first start.
name: "The name of this controller, which tells it apart if there are several. Default: the host name."
dataDir: Directory for the controller's state. It contains the cluster's private keys, so restrict access to it.
http: The HTTP server for the web console, the REST API and /metrics.
http.listen: Address and port of the HTTP server. With a loopback address, only this host can reach the console.
http.tls: With `auto`, the server uses HTTPS with a certificate from the cluster's CA, unless it listens on loopback. With `off`, it uses plain HTTP, for a reverse proxy that handles TLS.
http.advertise:
  description: Additional host names and IP addresses to include in the server's certificate.
  examples: [[shoal.example.com]]
http.publicUrl:
  description: The URL at which people open the console. Shoal uses it for links, cookies and logins.
  examples: ["https://shoal.example.com"]
http.trustedProxies:
  description: Addresses and networks of reverse proxies that set X-Forwarded-For.
  examples: [[127.0.0.1, 10.0.0.0/24]]
http.certificateFile:
  description: "Your own certificate for the console, followed by its chain (PEM). It is also used on loopback."
  examples: [/etc/shoal/console.crt]
http.keyFile:
  description: File with the private key for `certificateFile`, as PEM without a passphrase.
  examples: [/etc/shoal/console.key]
grpc: The gRPC server, to which agents, the `shoal` command and API clients connect. It always uses TLS. Clients authenticate with a certificate or a token.
grpc.listen: Address and port of the gRPC server. On a host that only has IPv6, 0.0.0.0 includes IPv6.
grpc.advertise:
  description: Host names or addresses at which others reach this controller. Agents receive them ahead of the host's own addresses. The `shoal` command on other hosts uses the first one.
  examples: [["controller.example.com:9898"]]
gossip: The gossip protocol, by which nodes find each other and detect failures.
gossip.listen: Address and port on which the controller listens for gossip, over both UDP and TCP. On a host that only has IPv6, 0.0.0.0 includes IPv6.
gossip.advertise:
  description: "Address to which nodes send gossip for the controller. Default: the `listen` address. If that is 0.0.0.0, the host's address in the nodes' network."
  examples: ["10.0.0.1:9896"]
gossip.encrypt: Encrypt gossip with AES-256. Agents get the key when they join.
gossip.rotateOnRemoval: Replace the gossip key when a node is removed, because that node still knows the key.
blueprints:
  description: Directories with your own blueprints, which are offered in addition to the built-in ones.
  examples: [[/etc/shoal/blueprints]]
apply: How strictly the controller treats risky changes of the spec.
apply.unconfirmed: "What happens if a change removes running services or reverts other people's changes, and nobody has confirmed it. `stop` refuses the change, and `warn` applies it with a warning. Default: `stop`."
apply.keepBlueprints: "Whether a service keeps its version of a built-in blueprint until `shoal blueprint update`. With `false`, applying a whole spec updates all services. Default: `true`."
apply.parallelRollouts: "How many rollouts of different services change nodes at once. Others wait in a queue. Default: 20."
apply.restoreApplications: "Whether Shoal looks for the data of an `app` or `container` that goes bad after its rollout, and restores the previous version if there is none. With `false`, every `app` counts as having data, and a `container` only if it has a volume. Default: `true`."
apply.brokenAnswers: "What happens if a change makes responses unusable although their status is 2xx, as with an empty page. `stop` fails the rollout, and `warn` continues with a warning. Default: `stop`."
apply.brokenCallers: "What happens if the callers of a service get worse when its new version answers them. `stop` fails the rollout, and `warn` continues with a warning. Default: `stop`."
apply.changedAnswers: "What happens if a change turns 2xx responses into 3xx or 4xx. `stop` fails the rollout, and `warn` continues with a warning. Default: `stop`."
images: Restrictions on container images.
images.allowedRegistries:
  description: "The registries from which specs may use images. Include the port if image names have one. An empty list allows only images from `shoal image add`. Default: all registries."
  examples: [[docker.io, "registry.example:5000"]]
log: The controller's own log.
log.level: Minimum severity of the messages that are logged.
retention: How much history the controller keeps. When either the age limit or the size limit is reached, the oldest data is deleted.
retention.logs: Log lines of the services. At the size limit, the oldest lines of the largest log are deleted first.
retention.logs.age: How long log lines are kept.
retention.logs.bytes: Maximum disk space for the logs of all nodes together; at least 1MiB.
retention.stats: Metrics of hosts and services, as in `shoal stats`.
retention.stats.age: How long metrics are kept.
retention.stats.bytes: Maximum disk space for the metrics of all nodes together; at least 1MiB.
retention.traffic: Request counts, errors and latencies, as in `shoal traffic`.
retention.traffic.age: How long traffic statistics are kept.
retention.traffic.bytes: Maximum disk space for the traffic statistics of all nodes together; at least 1MiB.
retention.audit: The audit log, which records who did what.
retention.audit.age: How long audit entries are kept.
retention.audit.bytes: Maximum size of the audit log; at least 1MiB. Entries with the result `refused` or `started`, and those of viewers, are counted separately. Each of the two may add 25% to this size.
store: Where the cluster's state is kept. By default, in the data directory.
store.etcd: An etcd that several controllers share.
store.etcd.endpoints: The client URLs of etcd's members.
store.etcd.prefix: "Prefix of all keys that this cluster stores in etcd. Default: /shoal/."
store.etcd.caFile: "File with the CA that signed etcd's certificates (PEM). Default: the public CAs."
store.etcd.certificateFile: File with the client certificate for etcd (PEM). It is read again when it changes.
store.etcd.keyFile: File with the private key of the client certificate.
store.etcd.user: The etcd user to log in as. It needs the permission `readwrite` on the prefix.
store.etcd.passwordFile: File that contains the etcd user's password.
uploads: The releases from shoal deploy and shoal upload add.
uploads.maxBytes: Maximum size of all uploads together. An upload that would exceed it is refused.
uploads.keepUnused: How long an upload is kept if no stored revision uses it.
audit: Other systems that get a copy of the audit log.
audit.syslog: A syslog server that gets every audit entry.
audit.syslog.url:
  description: "URL of the syslog server: protocol, host and port. Default port: 514, or 6514 for TLS."
  examples: ["tls://logs.example.com"]
audit.syslog.facility: "Facility of the messages. Default: audit."
audit.syslog.caFile: "File with the CA of the server's certificate. Default: the public CAs."
audit.syslog.certificateFile: File with a client certificate, if the server requires one.
audit.syslog.keyFile: File with the client certificate's key.
retention.events: What happened in the cluster (shoal events).
retention.events.age: How long events are kept.
retention.events.count: Maximum number of events.
retention.revisions: Limits for old revisions of the spec. If this is not set, all revisions are kept.
retention.revisions.age: How long revisions are kept.
retention.revisions.count: Maximum number of revisions.
license:
  description: "File with a license, in addition to the installed ones. It is read again when it changes, and at once on SIGHUP."
  examples: [/etc/shoal/license]
leaseTtl: "Maximum time for which a node's lease is valid; at least 1m. The lease lets a node keep the license's limits while it can't reach the controller. Default: the time in the license, or 7d without a license."
secondFactor: Two-factor authentication with authenticator apps and passkeys.
secondFactor.required: "Local users must set up a second factor at their next login."
certificateTtl: Lifetime of the certificates that identify the nodes, the controller and admin-credentials.json; at least 1h. Each is renewed automatically after two thirds of this time.
backup: Scheduled backups of the controller. Without `folder` or `s3`, they go to `backups/` in its data directory.
backup.folder: { description: Folder for the backups., examples: [/var/backups/shoal] }
backup.every: Time between backups, at least 1m. `never` turns the schedule off.
backup.keep: Number of backups to keep. Older backups of this cluster are deleted, except the last one that a drill restored, and other files are left alone.
backup.s3: S3-compatible storage for the backups.
backup.s3.url: { description: Address of the bucket., examples: ["https://s3.example.com/backups"] }
backup.s3.region: "Region of the bucket. Default: us-east-1."
backup.s3.prefix: Folder in the bucket.
backup.s3.accessKeyId: Id of the access key.
backup.s3.secretKeyFile: File with the secret access key.
drills: Restore drills, which prove the backups of the controller and of all services.
drills.enabled: Run drills on a schedule. With false, they only run by `shoal backup drill`.
drills.every: Time between two drills of the same backup, at least 1m.
acme: Certificates from ACME CAs.
acme.dnsProviders: Hooks that add and remove the TXT records of DNS-01 challenges.
acme.dnsProviders[].name: The name by which you select this provider in `shoal certificate add --dns-provider`.
acme.dnsProviders[].command: "Program that changes the DNS record. It gets three arguments: `present` or `cleanup`, the record's name, and its value."
acme.dnsProviders[].url: URL of a server that changes the DNS record, as an alternative to `command`. It must accept POST /present and POST /cleanup.
acme.dnsProviders[].user: User for basic authentication at `url`.
acme.dnsProviders[].passwordFile: File that contains the password of `user`.
acme.dnsProviders[].timeout: "Time limit of each call, 1s to 30m. Default: 1m."
acme.dnsProviders[].propagationTimeout: "How long the records may take to appear, 1s to 30m. Default: 2m."
acme.dnsProviders[].resolvers: "DNS servers (host:port) that must have the records. Default: the zone's name servers."
sso: Login with an OpenID Connect provider.
sso.name: The provider's name on the login button.
sso.issuer:
  description: The provider's issuer URL, exactly as in its discovery document.
  examples: ["https://id.example.com/realms/staff"]
sso.clientId: The client ID under which the console is registered at the provider.
sso.keycloak: The Keycloak service of this cluster that has the client in its parameter logins. Shoal takes the secret from there, and also trusts the cluster's CA.
sso.clientSecretFile: File with the client's secret.
sso.clientAuth: "How the client secret is sent to the provider's token endpoint. Default: basic."
sso.register: Let the controller create its own client at the provider, by dynamic client registration.
sso.registrationTokenFile: File with the initial access token for the registration.
sso.caFile: File with the PEM certificates to trust for the provider.
sso.scopes: "Scopes to request besides openid. Default: profile, email; with keycloak, none."
sso.loginParameters:
  description: Query parameters to add to the URL of the provider's login page.
  examples: [{ access_type: offline, prompt: consent }]
sso.nameClaim: "The claim with the user's name. Default: preferred_username."
sso.roleClaim:
  description: "Name or path of the claim with the roles. Default: groups."
  examples: [realm_access.roles]
sso.roles: Rules that map values of the role claim to Shoal's roles. If several match, the highest role applies.
sso.roles[].value: The value to look for in the role claim, such as the name of a group.
sso.roles[].role: The role for people whose claim has this value.
sso.roles[].sites: Limits the role to these locations.
sso.roles[].services: Limits the role to these services.
sso.defaultRole: The role of people who match no rule. If this is not set, they can't log in.
sso.gracePeriod: "How long people stay logged in while the provider can't confirm their sessions, as during its outage; at least 30s. Default: 1h."
sso.checkEvery: "How often the controller asks the provider whether the sessions are still valid; from 10s to 1d. Default: 20s."
sso.providerChecksUsers: Declares that Janssen or Gluu has `checkUserPresenceOnRefreshToken` turned on, which ends the warning about disabled users.
alerts: Thresholds for alerts, and who is notified.
alerts.after: How long a problem must last before its alert is sent.
alerts.repeat: Time after which an alert that is still active is sent again; at least 1m. Warnings that aren't measured, such as a missing backup, are repeated once a day at most.
alerts.errorRate: Alert if more than this share of requests fails, for a whole service or for one of its nodes or backends.
alerts.minRequests: Minimum number of requests within 30 seconds for an alert about errors or latency.
alerts.latencyFactor: Alert if the 95th percentile of latency exceeds the usual value of the previous hour by this factor.
alerts.latencyFloor: Latency below this value never raises an alert, whatever `latencyFactor` is.
alerts.diskUsed: Alert if more than this share of a disk is in use.
alerts.memoryUsed: Alert if more than this share of a node's memory is in use.
alerts.console:
  description: "Address of the console, for links in messages. Default: derived from http."
  examples: ["https://shoal.example.com"]
alerts.receivers: Where alerts are sent.
alerts.receivers[].name: "Identifies the receiver in the console, in notices and in tests. Default: its host or address."
alerts.receivers[].webhook:
  description: URL to which alerts are posted as JSON.
  examples: ["https://alerts.example.com/shoal"]
alerts.receivers[].webhookFile:
  description: File that contains the webhook's URL. Use it instead of `webhook` if the URL is secret, as for Slack and Mattermost.
  examples: [/etc/shoal/chat-address]
alerts.receivers[].format: "The body that the webhook gets. `json` suits Slack, Mattermost and programs. Default: `json`, unless the address is one of Teams, Google Chat, Discord or PagerDuty."
alerts.receivers[].alertmanager:
  description: URL of a Prometheus Alertmanager. Its own settings decide when notifications are repeated.
  examples: ["http://alertmanager.example.com:9093"]
alerts.receivers[].tokenFile: File with a bearer token for the webhook or Alertmanager, or with PagerDuty's integration key.
alerts.receivers[].email:
  description: E-mail address that messages are sent to.
  examples: [ops@example.com]
alerts.receivers[].smtp:
  description: Host and port of the mail server. Port 465 uses TLS from the start. Other ports use STARTTLS if the server offers it.
  examples: ["mail.example.com:587"]
alerts.receivers[].from: "Sender of e-mails. Default: the address in email."
alerts.receivers[].helo: "Host name to send to the mail server in the greeting (EHLO). Default: this host's name if it includes a domain, otherwise the sender's domain."
alerts.receivers[].severity: "With `critical`, this receiver gets no warnings, which suits one that wakes people. Default: `warning`."
alerts.receivers[].user: User name for the mail server or Alertmanager.
alerts.receivers[].passwordFile: File that contains the password of `user`. A mail server only gets it over an encrypted connection.
underAttack: Under-attack mode, which switches on DDoS protection at a provider such as Cloudflare.
underAttack.threshold: The request rate that starts under-attack mode automatically. If this is not set, you start the mode by hand.
underAttack.threshold.services:
  description: The services whose requests are counted, summed over all nodes.
  examples: [[lb]]
underAttack.threshold.requestsPerSecond:
  description: Number of requests per second that counts as a flood. Refused requests count too.
  examples: [5000]
underAttack.threshold.for: "How long the rate must stay above the threshold before the mode starts. Default: 30s."
underAttack.threshold.calm: "How long the rate must stay below the threshold before the mode ends. Default: 5m."
underAttack.threshold.minimum: "The mode lasts at least this long, and longer if the flood returns. Default: 15m."
underAttack.check: "How often each provider is checked. Default: 1m."
underAttack.providers: Where protection is switched on. Each provider is a zone at Cloudflare or a webhook.
underAttack.providers[].name: Identifies the provider in notices and metrics.
underAttack.providers[].cloudflareZone: ID of a zone at Cloudflare.
underAttack.providers[].api: "Address of Cloudflare's API. Default: https://api.cloudflare.com/client/v4."
underAttack.providers[].webhook: URL that gets a POST with JSON when the mode starts and when it ends.
underAttack.providers[].webhookFile: File that contains the webhook's URL. Use it instead of `webhook` if the URL is secret.
underAttack.providers[].tokenFile: File with Cloudflare's API token, or a bearer token for the webhook.
export: Other systems that get logs or metrics.
export[].name: Identifies the destination in notices and metrics. If you change the name, the export starts again with the data that arrives from then on.
export[].otlp:
  description: "Address of an OTLP/HTTP receiver, without /v1/logs."
  examples: ["https://otel.example.com:4318"]
export[].remoteWrite:
  description: Address for Prometheus remote write.
  examples: ["https://prometheus.example.com/api/v1/write"]
export[].elasticsearch:
  description: Address of Elasticsearch or OpenSearch.
  examples: ["https://search.example.com:9200"]
export[].syslog:
  description: "URL of a syslog server: protocol, host and port. Default port: 514, or 6514 for TLS."
  examples: ["tls://logs.example.com"]
export[].send: "The kinds of data to send. Default: all that the destination's protocol supports."
export[].services: Send only the logs of these services.
export[].sources: Send only the logs with these names, such as `access`.
export[].interval: "Time between two samples of the metrics; at least 1s. Default: 30s."
export[].spool: "Maximum disk space for metrics that are waiting to be sent; at least 1MiB. Default: 256MiB."
export[].labels: Labels to add to every metric.
export[].index: "The index or data stream in Elasticsearch or OpenSearch. Default: logs-shoal-default."
export[].facility: "The syslog facility of the messages. Default: local0."
export[].headers: HTTP headers to send with each request. For secret values, use `headerFiles`.
export[].headerFiles: HTTP headers with secret values. Each entry maps a header's name to the file that contains its value.
export[].tokenFile: File with a bearer token.
export[].apiKeyFile: File with an encoded API key of Elasticsearch.
export[].user: User for basic authentication.
export[].passwordFile: File that contains the password of `user`.
export[].caFile: "File with the CA of the server's certificate. Default: the public CAs."
export[].certificateFile: File with a client certificate, if the server requires one.
export[].keyFile: File with the client certificate's key.
proxy: HTTP proxy for the controller's requests to other systems. If this is not set, some requests follow environment variables such as `https_proxy`.
proxy.url: { description: URL of the proxy., examples: ["http://proxy.example.com:3128"] }
proxy.user: User for basic authentication at the proxy.
proxy.passwordFile: File that contains the password for the proxy.
proxy.except:
  description: Domains, addresses and networks that are reached without the proxy.
  examples: [[corp.example]]
