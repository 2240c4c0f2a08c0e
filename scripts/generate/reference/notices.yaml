# The entries of docs/reference/notices.md, by section and code. notices.mjs checks them against the code.
#   shows: parts of the message as the sources have them; … stands for names and numbers, and | for a
#     place where the code joins two strings
#   means, remedy: Markdown
#   rules: the Prometheus rules that watch the same thing

Requests:
  errors-high:
    shows: ["Service …: … of requests| fail"]
    means: >-
      More than 5% of at least 20 recent requests got a 5xx status, broke off or hung (`alerts.errorRate`,
      `alerts.minRequests`). If certain nodes or backends have most of the errors, the message names them. A single
      route raises the alert too, if it worked before and has been over that limit for about half a minute.
    remedy: >-
      Run `shoal logs 'status=5*' --fields` to see which paths and nodes fail, and follow
      [Find out why requests fail](docs/guides/troubleshooting.md). Requests that broke off or hung have another status in
      the log; `shoal traffic --by route` shows their routes.
    rules: [ShoalErrorsHigh]
  client-errors-high:
    shows: ["… of requests get 4xx, on routes that answered with 2xx before"]
    means: >-
      More than half of a service's usual successful answers have turned into 4xx answers. A scanner that only adds
      404s doesn't raise this alert.
    remedy: >-
      Run `shoal logs 'status=4*' --fields`. For 401 and 403, check credentials, signing keys and access rules. For 404,
      check the routes and the last release. For 429, check the rate limits.
  latency-high:
    shows: ["Service … is slow…: latency (p95) …, usually …"]
    means: >-
      The 95th percentile of the response time is above 250 ms, and more than three times what was usual in the hour
      before (`alerts.latencyFloor`, `alerts.latencyFactor`).
    remedy: >-
      Find the slow paths with `shoal logs 'duration>0.25' --fields`. Check the load of the nodes with `shoal stats`, and
      the databases that the service uses.
    rules: [ShoalLatencyHigh]
  backend-down:
    shows: ["Service …: |backend … is |down", "load balancers report servers as down"]
    means: A backend fails the health check of a load balancer, which now sends the requests to its other backends.
    remedy: >-
      Check that the backend runs, that no firewall blocks its port, and that it answers `checkPath` with 2xx or 3xx. If
      the check gets status 400, the application probably refuses the `Host` header: set `checkHost`.
    rules: [ShoalBackendDown]
  access-log-silent:
    shows: ["Service … answers requests on …, but its access log shows none"]
    means: >-
      Shoal counts requests from access logs. This log shows none, although there are
      [other signs of requests](docs/reference/metrics.md#a-silent-access-log). Charts, alerts and rollouts can't see them.
    remedy: Check that the service still writes its access log, and that the lines match its `logFormat`.
  access-rule-bypassed:
    shows: ["… serves … of …, without |the rule …"]
    means: A backend is protected by an access rule, but clients can also reach it in a way that lacks the rule.
    remedy: Add the [access rule](docs/guides/access.md) to the place that the message names, or remove that way in. If a route is meant to be open, set its `public` to `true`.
  admin-networks-ineffective:
    shows:
      ["Shoal can't enforce adminNetworks of …", "Nobody can reach …", "trustUserHeaders of … has no effect"]
    means: Clients can reach Keycloak's administration in a way on which no load balancer of the cluster checks their address, or that check conflicts with another setting.
    remedy: Do what the message says. See [where Shoal can't enforce it](docs/guides/keycloak-admin.md#where-shoal-cant-enforce-it).
  maintenance-page-on:
    shows: ["… shows a maintenance page on …"]
    means: Load balancers answer this virtual host or route with a maintenance page instead of passing requests on.
    remedy: When the work is done, run the `shoal route maintenance off` command that the notice shows.

Services:
  service-warning:
    shows: ["Service … on …: …"]
    means: The service runs, but reports a problem of its own, such as a failed backup or a missing replica.
    remedy: Look up the text after the colon under [Warnings of blueprints](#warnings-of-blueprints).
  service-down:
    shows: ["None of the … nodes |serve it"]
    means: No instance of the service is serving, and at least one is unhealthy or offline.
    remedy: Run `shoal service show SERVICE` for each node's reason, then read `shoal logs --service SERVICE`.
  service-members-failing:
    shows: ["… nodes |don't serve it"]
    means: Some instances of the service are unhealthy or offline. The others still serve.
    remedy: Run `shoal service show SERVICE` for each node's reason.
  instances-unhealthy:
    shows: ["Service … is unhealthy| on …"]
    means: The service fails its own health check, and no fault in a service behind it explains that.
    remedy: >-
      The message quotes the check's result. Read `shoal logs --service SERVICE`, and fix the cause. If the process hangs,
      run `shoal service restart SERVICE`.
  instances-unreachable:
    shows: ["… fails its load balancer's check"]
    means: A load balancer finds these instances down, although no failed health check on their own nodes explains it.
    remedy: >-
      Check the address that the service listens on, the [firewall](docs/guides/firewalls.md), and the load balancer's
      `checkPath` and `checkHost`.
  instances-errors:
    shows: ["… answers with errors"]
    means: These instances exceed the threshold of [errors-high](#errors-high), and Shoal sees no fault behind them.
    remedy: >-
      Read the logs with the command in the notice. If only one node fails, `shoal node drain NODE` takes it out of the load
      balancers while you look.
  instances-hanging:
    shows: ["Service … doesn't answer| on …"]
    means: A backend got at least three requests in 20 seconds. None succeeded, and most waited a second or more.
    remedy: Look in its logs for what it is waiting for, such as a database lock. Then restart the service on that node.
  instances-slow:
    shows: ["Service … is slow| on …"]
    means: These instances exceed the threshold of [latency-high](#latency-high), and Shoal sees no fault behind them.
    remedy: Compare their CPU and memory with those of the other nodes, with `shoal stats`.
  instances-missing:
    shows: ["only … of … instances have a node"]
    means: The service has fewer instances than its `count`, because too few nodes are available for it.
    remedy: Bring lost nodes back, [add a host](docs/guides/hosts.md), or lower `count`.
  instances-waiting:
    shows: ["instances can't move"]
    means: >-
      Shoal wants to move instances of a service with a `count` to other nodes. A rollout is in the way, or
      the last attempt failed.
    remedy: Run `shoal rollout show`, and finish, retry or abort that rollout. Shoal then moves the instances by itself.
  service-missing:
    shows: ["… runs on no node"]
    means: Other services depend on this one and are failing, but no node runs it.
    remedy: Check the service's `nodes` in the spec, and whether its rollout succeeded.
  primary-missing:
    shows: ["… has no primary"]
    means: No healthy instance of this database accepts writes. That is normal for a moment during a failover.
    remedy: >-
      If it lasts, bring back a majority of the database's nodes. If they are lost for good, force a failover of
      [PostgreSQL](docs/guides/postgresql-recovery.md) or [Redis](docs/guides/redis-recovery.md).
  service-interrupted:
    shows: ["… was interrupted a moment ago"]
    means: The service recovered or changed its primary in the last minute. Its clients' figures still include the errors.
    remedy: Wait a minute. `shoal events` shows what happened.
  service-stopped:
    shows: ["An operator has stopped … on …"]
    means: Somebody stopped the service with `shoal service stop` or in the console. Shoal leaves it stopped.
    remedy: Run `shoal service start SERVICE`.
  service-drained:
    shows: ["Every node that serves … is drained"]
    means: Operators have drained all nodes of the service, so there is no other node to take its requests.
    remedy: Run `shoal node undrain NODE` for at least one of them.
  task-failed:
    shows: ["Task … of … failed", "has an unknown result"]
    means: A run of a [task](docs/guides/tasks.md) failed, or Shoal couldn't find out how it ended.
    remedy: >-
      Find the run with `shoal task runs SERVICE`, and read its output with `shoal task show`. Fix the cause, and repeat it
      with `shoal task run`. A successful run ends the alert.
  task-missed:
    shows: ["Task … of … was missed"]
    means: A scheduled task didn't start at its time. The message gives the reason.
    remedy: If the work can't wait for the next scheduled run, start it with `shoal task run`.
  database-login-enabled:
    shows: ["The user of the removed database … can still log in to …"]
    means: You removed a database from the spec, and Shoal failed to disable its user. It retries at least every 10 minutes.
    remedy: Fix the error in the message. Then wait, or run `shoal service run SERVICE disable-login database=NAME`.
  upload-missing:
    shows: ["The controller lacks the uploaded release of …"]
    means: >-
      The spec refers to an upload that isn't on the controller's disk, for example after a restore. The service keeps
      running, but new nodes may be unable to install it.
    remedy: Upload the release again with `shoal deploy SERVICE PATH`.
  uploads-nearly-full:
    shows: ["Uploads use … of …, so deploys may soon be refused"]
    means: Uploads fill at least 80% of their quota. A release is kept as long as any stored revision uses it.
    remedy: Remove old releases with `shoal upload rm --older-than 30d --force`, or raise `uploads.maxBytes`.
  spec-misread:
    shows: ["… has settings that may have no effect, because a // or /* comment was read as part of them: …"]
    means: >-
      In the stored revision, a comment in JSON is part of the key or value next to it. The service runs without
      that setting, which can be an endpoint's token check.
    remedy: >-
      Remove the comments, check the plan, and apply the spec again. A JSON file that you load with `!include` can keep
      its comments, if you apply it with a newer `shoal` command.
  changes-pending:
    shows: ["Not rolled out yet: …"]
    means: A secret has a new value, or a blueprint has a newer version. Commands about other services don't roll that out.
    remedy: At a time when these services may restart, run `shoal blueprint update` for a blueprint. For a secret, apply the spec again, or run `shoal git retry` if the cluster follows Git.
  blueprint-faulty:
    shows: ["… uses …, in which …"]
    means: The service runs an old version of a built-in blueprint, which has the known fault that the message describes.
    remedy: Run `shoal blueprint update SERVICE`. If the spec pins the version, as in `nginx@1.1.0`, remove the `@` and the number instead, and apply it.

Nodes:
  host-refused:
    shows: ["Host … can't join: …"]
    means: >-
      A host has a join token of this cluster, but the controller refuses it. Its agent tries again each minute, and the
      notice ends three minutes after the last try.
    remedy: Follow the notice's advice, or stop the agent on that host.
  node-down:
    shows: ["Node … is down"]
    means: >-
      Neither the controller nor the other nodes reach this node's agent. If only the agent has stopped, services under
      systemd keep running. No alert is sent for a node that you have drained, or for an ephemeral one.
    remedy: >-
      Check that the host is up. On it, read `journalctl -u shoal-agent`, and run `systemctl restart shoal-agent`. If the
      host is gone for good, run `shoal node rm NODE`.
    rules: [ShoalNodeDown]
  node-unreachable:
    shows: ["Node … is |unreachable", "Node … is connected, but other nodes can't reach it at …"]
    means: The node has lost either its connection to the controller or its contact with the other nodes.
    remedy: >-
      Run `shoal doctor` on the node. It must reach TCP port 9898 of the controller, and other nodes must reach its port
      9896 by UDP and TCP. [Behind NAT](docs/guides/networks.md), set `gossip.advertise`.
    rules: [ShoalNodeUnreachable, ShoalAgentLinkDown]
  node-unhealthy:
    shows: ["Node …: … is unhealthy", "Node … runs an unhealthy service"]
    means: A service on this node fails its health check, or its process has failed.
    remedy: Run `shoal node show NODE` for the check's result, then read `shoal logs --node NODE --service SERVICE`.
    rules: [ShoalNodeFailed]
  node-drifted:
    shows: ["Node … has drifted: …"]
    means: Something other than Shoal has changed a file, a unit or a package that Shoal manages.
    remedy: See the difference with `shoal drift NODE`. Put it into the spec, or [repair it](docs/guides/drift.md).
  node-cloned:
    shows: ["Two hosts have the identity of node …"]
    means: A host was copied together with its agent's data, as when you clone a virtual machine. The second one is refused.
    remedy: On the copy, run `systemctl stop shoal-agent && shoal agent reset`. Then add it as a new node.
  node-move-pending:
    shows: ["Node … reports location …, where it would get new secrets"]
    means: The node's configuration names a new location. Moving there gives it more secrets, so an admin must agree.
    remedy: If you moved it, run `shoal node approve-move NODE LOCATION`. Otherwise, find out who changed its `agent.yaml`.
  node-list-missing:
    shows: ["The list of enrolled nodes is missing on …"]
    means: >-
      These agents lack the controller's signed list of nodes. Their load balancers accept any host with the gossip key as
      a backend.
    remedy: Read the agents' logs.
  disk-nearly-full:
    shows: ["Node …: disk … is … full", "The disk of … is nearly full"]
    means: >-
      A disk of a node is at least 90% full (`alerts.diskUsed`). For the controller's data directory, a notice appears when
      less than 10% and less than 1 GiB are free; that notice isn't sent to receivers.
    remedy: "[Free some space](docs/guides/full-disk.md), or enlarge the disk."
    rules: [ShoalDiskNearlyFull]
  disk-full:
    shows: ["The disk of … is full. Changes can fail, and logs are delayed"]
    means: Shoal's data directory on that host has less than 16 MiB free, or no free inodes.
    remedy: "[Free some space](docs/guides/full-disk.md). Don't delete Shoal's own files."
    rules: [ShoalDataDiskFull]
  disk-read-only:
    shows: ["The disk of … is read-only. Changes fail"]
    means: The file system of Shoal's data directory, or of `/etc` on a node, is read-only. A disk error is the usual cause.
    remedy: Find the error with `journalctl -k`, and [repair the file system](docs/guides/full-disk.md#a-read-only-disk).
  mount-hung:
    shows: ["Node … gets no answer from the server of …"]
    means: >-
      A service uses a path on a network mount, such as NFS, whose server hasn't answered for 15 seconds. Running processes
      are left alone. Changes and restarts of that service are refused on this node, and other services aren't affected.
    remedy: Start the server, or repair the network to it. If it is lost, run `umount --lazy PATH` on the node, or remove the path from the spec.
  memory-nearly-full:
    shows: ["Node … uses … of its memory"]
    means: At least 95% of the memory is in use (`alerts.memoryUsed`). When it runs out, [the application that grew is killed](resources.md).
    remedy: Find the largest processes on the host. Limit their memory, move a service to another node, or add memory.
    rules: [ShoalMemoryNearlyFull]
  agent-file-damaged:
    shows: ["On node …. Check that host's disk"]
    means: The agent found one of the files in its data directory damaged. The message names the file.
    remedy: Look for disk errors with `journalctl -k`, and run `shoal doctor` on the node.
  clock-wrong:
    shows: ["The clock of node … is …", "The controller's clock is …", "The clock of controller … is …"]
    means: >-
      A host's clock disagrees with the rest of the cluster; for nodes, by more than 30 seconds. Certificates, tokens and the
      order of log lines depend on the time.
    remedy: Run `timedatectl set-ntp true` on the host that the notice names.
    rules: [ShoalClocksDiffer]
  udp-blocked:
    shows: ["UDP is blocked between …"]
    means: These hosts can only gossip over TCP, so they notice failures and drains later.
    remedy: Allow UDP port 9896 in both directions in your [firewalls](docs/guides/firewalls.md).
    rules: [ShoalUdpBlocked]
  hosts-file-outdated:
    shows: ["/etc/hosts can't be updated on …"]
    means: The agent can't write the names of the cluster's nodes to `/etc/hosts`, so they may resolve to old addresses.
    remedy: Fix the problem with the file that the message names. The agent retries every minute.

Network:
  plain-traffic:
    shows: ["Traffic … crosses between sites or public addresses as plain text"]
    means: The spec turns encryption off. Services connect to each other without TLS, and their nodes are in different sites or have public addresses. Anyone on the way can read passwords and cookies.
    remedy: "Remove `encryption: none`, so that Shoal [encrypts the traffic](../guides/encryption.md). If your own VPN already does, write `external`."
  connection-refused:
    shows: ["The firewall of … has refused"]
    means: In the last hour, a service or a host in a private network tried to connect to a service that the spec doesn't connect it to.
    remedy: "If it should connect, add the line in the message to the spec. See [Control who reaches a service](../guides/backend-ports.md)."
  ports-recording:
    shows: ["The firewall is recording who connects to"]
    means: These services were running before they had rules. So far, only declared clients have connected.
    remedy: Wait. They close by themselves. `shoal firewall close` closes them now.
  ports-open:
    shows: ["… stays open, because it has clients that the spec doesn't declare"]
    means: The service was running before it had rules, and closing it would lock these clients out. Until it closes, anyone can connect.
    remedy: "Add the lines for the clients that you want to keep. It then closes by itself, or at once with `shoal firewall close SERVICE`."
  firewall-failing:
    shows: ["The firewall of … doesn't work", "Anyone can connect to"]
    means: A node can't load its rules, or can't have any. Ports that should be closed may be open.
    remedy: Remove the cause in the message. The agent tries again every 30 seconds.
  encryption-pending:
    shows: ["Traffic between nodes isn't encrypted yet", "The tunnel between nodes is being turned off"]
    means: Turning the tunnel on or off takes several phases, and each needs all nodes. The message says what stops the next one. Meanwhile, changes can't add links that would leave a private network as plain text.
    remedy: Remove that obstacle. The change then continues by itself. `shoal network --wait` follows it. To do without a tunnel, set `network.encryption` to `none` or `external`.
  tunnel-failing:
    shows: ["Services on some nodes can't reach each other"]
    means: The tunnel carries the services' traffic, but doesn't work between some nodes. Shoal never falls back to plain text.
    remedy: Follow the message, which names the nodes and the likely cause. You can also [turn the tunnel off](../guides/encryption.md#turn-it-off).
  network-failing:
    shows: ["Setting up the network failed on …"]
    means: A node behind NAT couldn't set up the rules by which it reaches its neighbors' private addresses. It uses their public ones.
    remedy: Fix what the message names. The agent keeps retrying. To do without, set `network.privateAddresses` to `false`.

Rollouts:
  change-bad:
    shows: ["… answers worse |after revision …"]
    means: >-
      A [rollout](docs/guides/rollouts.md) succeeded, but the service's answers got worse while Shoal was still watching
      it. Shoal has left the decision to you.
    remedy: >-
      To undo the change, run the `shoal revision restore` command in the alert. If the alert has none, the cause is unclear:
      [look for it](docs/guides/troubleshooting.md) first.
  revision-restored:
    shows: ["Revision … went bad after its rollout, so revision … restores the one before"]
    means: A service got worse after a rollout, and Shoal undid the change by itself.
    remedy: Read the evidence with the command in the notice. Your spec file still has the bad change, so correct it.
  change-rejected:
    shows: ["Node … rejected revision …"]
    means: A check failed before anything changed, such as the program's test of its configuration. The node runs as before.
    remedy: Correct the spec and apply it. If the cause was on the host, fix it there and run `shoal rollout retry`.
  node-failed:
    shows: ["Revision … failed on node …", "The last change of node … failed"]
    means: A step failed after the node had begun to change. The message says if the node runs its previous revision again.
    remedy: Read the step's output with `shoal node show NODE`. Then apply a corrected spec, or run `shoal rollout retry`.
    rules: [ShoalNodeFailed]
  node-retrying:
    shows: ["Node … is |retrying: …"]
    means: A step failed for a reason that may pass, such as a failed download. The node will try again by itself.
    remedy: Fix the cause in the message if it lasts. `shoal rollout retry` tries again at once.
  rollout-failing:
    shows: ["Revision … of … is failing"]
    means: A rollout is in progress, and only the instances that it has changed show errors or fail their checks.
    remedy: Let the rollout's own checks decide, or undo it now with `shoal rollout abort`.
  rollout-failed:
    shows:
      ["The rollout of revision … failed", "was rejected; nothing was changed", "failed and was rolled back"]
    means: The newest revision didn't reach all of its nodes. The notice stays after a successful rollback, too.
    remedy: >-
      `shoal rollout show` names the node, the step and your choices. Apply a corrected spec or the previous one, or fix the
      host and run `shoal rollout retry`.
    rules: [ShoalRolloutFailed]
  rollout-awaiting-promotion:
    shows: ["The rollout of revision … has been waiting for promotion for …"]
    means: The canary nodes run the new revision, and the other nodes wait until it is promoted.
    remedy: Continue with `shoal rollout promote`, or undo it with `shoal rollout abort`.
  rollout-paused:
    shows: ["… paused| it at …", "It is paused"]
    means: The rollout finishes the nodes that are in progress, and starts no others.
    remedy: Continue with `shoal rollout resume`, or undo it with `shoal rollout abort`.
  rollout-on-hold:
    shows: ["because the controller is on hold and changes no node"]
    means: The controller may not change any node at the moment, so the rollout waits.
    remedy: Run `shoal status` for the reason, such as [nodes-ahead](#nodes-ahead), and resolve that.
  rollout-running:
    shows: ["Batch … of …: |w|aiting for …"]
    means: A rollout is in progress. The message says what it is waiting for.
    remedy: None is needed. Follow it with `shoal rollout watch`.
  rollout-undoing:
    shows: ["Undoing its changes: … done, … to go"]
    means: The rollout failed or was aborted, and the changed nodes are returning to their previous revision.
    remedy: Wait until it ends.
  rollout-aborted:
    shows: ["… aborted| it at …"]
    means: Somebody aborted the rollout. The message names any nodes that keep the new revision.
    remedy: To roll the revision out after all, run `shoal rollout retry`.
  rollout-succeeded:
    shows: ["… offline and will receive it on reconnecting", "failed after reconnecting"]
    means: The rollout succeeded, but some nodes were offline and don't run the revision yet.
    remedy: Bring these nodes back. If one then fails, fix the cause and run `shoal rollout retry`.
  rollout-superseded:
    shows: ["A newer revision was applied before this one was complete"]
    means: The rollout of a newer revision has replaced this one.
    remedy: None is needed. `shoal rollout show` shows the newer rollout.

Git:
  git-blocked:
    shows: ["Commits of Git branch … aren't applied"]
    means: >-
      Receivers get this alert when one of the next three notices needs a person. It isn't sent while you have paused the
      [branch](docs/guides/git.md) with `shoal git pause`.
    remedy: Run `shoal git status`, which shows the reason and the next command.
  git-fetch-failed:
    shows: ["Git branch … isn't followed: …"]
    means: The controller can't fetch or read the branch. The cluster keeps running its current revision.
    remedy: Check the repository's address, the branch, and the deploy key or token. Then run `shoal git sync`.
  git-paused:
    shows: ["Git branch … isn't followed, because …"]
    means: New commits aren't applied, because somebody paused that, changed the spec outside Git, or restored a backup.
    remedy: To keep a change that was made outside Git, commit what `shoal git patch` prints. Then run `shoal git resume`.
  git-commit-waiting:
    shows: ["Commit … isn't applied"]
    means: The newest commit needs approval, waits for a rollout, was refused, or failed. The message says which.
    remedy: Review it and run `shoal git approve COMMIT`. If it was refused or failed, push a fix or run `shoal git retry`.

Certificates and keys:
  consumer-keys-outdated:
    shows: ["… may lack the last change of API keys, and still admit a revoked one"]
    means: The node is offline, or its load balancer hasn't read the keys. It goes by the keys that it had before.
    remedy: Reconnect the node. If a revoked key must end now, stop the load balancer on that host.
  certificate-expiring:
    shows: ["Certificate … expires in …", "The certificate … of service … expires in …"]
    means: >-
      A certificate expires within 21 days, and no automatic renewal is on schedule. Receivers get a message 21, 7 and 1 days
      before. On the last day, it is critical if a service uses the certificate. If the message names a path, it is about a
      file that you manage on the nodes, and isn't sent to receivers. Alertmanager gets this alert as
      `ShoalCertificateExpiring`; the Prometheus rule of that name is about
      [an agent's certificate](#node-certificate-expired) instead.
    remedy: >-
      For an imported certificate, run `shoal certificate add NAME FILE...` with the new files. For others,
      `shoal certificate show NAME` says why it wasn't renewed. Replace a file of your own on each node.
    rules: [ShoalManagedCertificateEnding, ShoalServiceCertificateEnding]
  certificate-expired:
    shows: ["Certificate … has expired"]
    means: Clients refuse services that use this certificate. Receivers get this as the last stage of `certificate-expiring`.
    remedy: >-
      Renew it as for [certificate-expiring](#certificate-expiring). If no service uses it, run `shoal certificate rm NAME`.
    rules: [ShoalManagedCertificateEnded, ShoalServiceCertificateEnded]
  certificate-renewal-failing:
    shows: ["The renewal of certificate … fails: …"]
    means: The last order at the ACME authority, such as Let's Encrypt, failed. The current certificate stays in use.
    remedy: >-
      Fix the cause in the message: check the DNS records, and that the authority can reach port 80. Then run
      `shoal certificate renew NAME`. See [HTTPS](docs/guides/https.md).
  certificate-refused:
    shows: ["The newest version of certificate … isn't in force on …"]
    means: A node couldn't load the newest version, or couldn't renew its own. It keeps the version that it had.
    remedy: Run `shoal certificate show NAME` for each node's error. Fix the host, or add files that the service accepts.
  certificate-short-lived:
    shows: ["Certificate … lasts 30 days, so its services may stop after 10 days without the controller"]
    means: This certificate from the cluster's CA has a lifetime of 30 days, which nobody chose.
    remedy: Run the command in the notice to extend it to 400 days. To keep 30 days and end the notice, add `--days 30`.
  ca-expiring:
    shows: ["The cluster's CA |expires| on …", "The CA for services |expires| on …"]
    means: One of the cluster's own certificate authorities is near its expiry. In the last 30 days, this is critical.
    remedy: Run `shoal certificate renew-ca`. See [the cluster's certificates](docs/guides/cluster-ca.md).
  node-certificate-expired:
    shows: ["The certificate of node … has expired"]
    means: The agent couldn't renew the certificate with which it connects, usually because it was offline for a long time.
    remedy: >-
      If you still trust the host, run `shoal node readmit NODE`. If Prometheus warns before the expiry, look for the failed
      renewal in `journalctl -u shoal-agent`.
    rules: [ShoalCertificateExpiring]
  removed-node-has-access:
    shows: ["Node … was removed, but its certificates stay valid while the spec lists it for …"]
    means: Shoal hasn't revoked the removed node's certificates, because a replicated service may need it for its majority.
    remedy: Take the node out of that service's `nodes`, and apply the spec.
  service-identity-waits:
    shows: ["… accepts other services' certificates as peers until it has its own on …"]
    means: >-
      A node still runs a replicated service without [its own certificate](docs/reference/certificates.md#replicated-services),
      usually because it missed the upgrade. The other nodes don't require one yet, so that it can rejoin them.
    remedy: Start the node and run `shoal upgrade`, or take it out of the service's `nodes`.
  signing-key-held:
    shows: ["The scheduled rotation of signing key … is held back"]
    means: >-
      The rotation would break [SAML applications](docs/guides/keycloak-saml.md#rotate-the-certificate) that have a copy of
      the certificate, or Keycloak can't list them. The present key keeps signing.
    remedy: >-
      Run `shoal key rotate NAME`, and give them the new certificate. Or mark those that read the metadata. If Keycloak has no
      report `fixed-certificates`, apply the spec to update its blueprint.
  signing-key-unconfirmed:
    shows: ["The rotation of signing key … waits for", "Signing key … isn't confirmed by"]
    means: >-
      A node is offline, has refused the new [signing keys](docs/guides/signing-keys.md), or still serves other keys after
      two minutes.
    remedy: Run `shoal key show NAME`. Start or remove an offline node, or fix the service's error. The agent retries.
  gossip-key-rotation-waits:
    shows: ["The rotation of the gossip key is waiting for …"]
    means: A member is offline, or hasn't confirmed a stage of the [rotation](docs/guides/gossip-keys.md) within a minute.
    remedy: Run `shoal gossip-key ls`. Bring the member back, or continue without it with `shoal gossip-key ignore`.
    rules: [ShoalGossipKeyRotationStuck]
  secrets-locked:
    shows: ["Secrets can't be decrypted: …"]
    means: The controller's file `secrets.key` is missing, damaged, or not the key that encrypted the stored secrets.
    remedy: Put the right file back and restart the controller, or [restore a backup](docs/guides/restore.md).

Floods:
  under-attack:
    shows: ["Under-attack mode is …"]
    means: A person or a [flood](docs/guides/under-attack.md) has switched on the protection of your provider, such as Cloudflare.
    remedy: Watch the load with `shoal traffic`. The mode ends by itself, or with `shoal under-attack off`.
  under-attack-paused:
    shows: ["Requests are above the flood threshold, but under-attack mode was switched off by hand until …"]
    means: Switching the mode off by hand also pauses its automatic start, and a flood has come during that pause.
    remedy: If the traffic is an attack, run `shoal under-attack on`.
  provider-failing:
    shows: ["Protection provider … fails its check"]
    means: The controller's check of the provider failed, so it may be unable to switch the protection on in an attack.
    remedy: Correct the provider's token or address under `underAttack` in `controller.yaml`.
  provider-not-switched:
    shows:
      [
        "Protection provider … can't be switched on",
        "can't be switched off, so visitors may still be challenged",
      ]
    means: The provider hasn't confirmed the switch. The controller keeps trying.
    remedy: Switch it by hand in the provider's dashboard, then fix the error in the message.
  flood-threshold-unused:
    shows: ["No node runs …, which underAttack.threshold.services in controller.yaml names"]
    means: The flood threshold watches a service that doesn't run, perhaps because it was renamed.
    remedy: Correct the name in `controller.yaml`, and restart the controller.

Logs and monitoring:
  logs-behind:
    shows: ["logs are … behind"]
    means: A node has log lines that have waited at least 30 seconds for the controller. Searches don't find them yet.
    remedy: >-
      Check the load of the node, and the load and disk of the controller. If the service always logs this much,
      [keep only a sample](docs/guides/busy-logs.md).
    rules: [ShoalAgentSpoolFull]
  logs-dropped:
    shows: ["unsent logs were dropped for lack of space in the last …"]
    means: A log reached its size limit before its oldest lines were sent. They are lost. The notice stays for a day.
    remedy: "[Raise `spool.maxBytes` or `logFiles.maxBytes`](docs/guides/log-files.md) in the node's `agent.yaml`."
  logs-unbounded:
    shows: ["a log file can't be trimmed, and may fill the disk"]
    means: The agent can't free the old part of a log file, because it is a link or its file system has no sparse files.
    remedy: Use a regular file on another file system. Or rotate the files yourself, and set `logFiles.maxBytes` to `off`.
  export-failing:
    shows: ["Export of … to … has been failing since …"]
    means: An [export destination](docs/guides/export.md) is unreachable or returns errors. The data waits on the controller.
    remedy: Check the destination, and its address, credentials and CA in `controller.yaml`. Shoal catches up by itself.
  export-behind:
    shows: ["Export of … to … is … behind"]
    means: The oldest data that this destination hasn't received is at least 15 minutes old.
    remedy: After an outage, wait. If the delay grows, export fewer `services` or `sources`, or set a longer `interval`.
    rules: [ShoalExportBehind]
  export-rejected:
    shows: ["Export to … dropped …, last at …"]
    means: The destination refused data with an error that Shoal doesn't retry. The notice stays for an hour.
    remedy: The message quotes the error. Check [what the destination needs](docs/guides/export.md#other-destinations).
    rules: [ShoalExportLosesData]
  export-gap:
    shows: ["Some … were not sent to …"]
    means: Data was deleted on the controller before the destination received it. The notice stays for an hour.
    remedy: To get through longer outages, raise `retention.logs` for logs, or the destination's `spool` for metrics.
    rules: [ShoalExportLosesData]
  alerts-not-sent:
    shows: ["Alerts can't be sent to …"]
    means: A [receiver](docs/guides/alerts.md) is unreachable or refuses messages, so you may be missing alerts.
    remedy: Correct its address or login, and run `shoal alert test`.
  alerts-silenced:
    shows: ["… has silenced …"]
    means: Some alerts are [silenced](docs/guides/alerts.md#silence-alerts-for-planned-work), so receivers do not get them.
    remedy: None is needed. To end that earlier, run `shoal alert unsilence ID`.
  test:
    shows: ["This is a test. Alerts of this cluster are sent here"]
    means: Somebody tested the receivers, with `shoal alert test` or in the console.
    remedy: None is needed.

Backups:
  backup-failed:
    shows: ["The last backup failed", "Old backups can't be removed"]
    means: The last [backup of the controller](docs/guides/backups.md) to its folder or bucket ended with an error.
    remedy: Check the destination's free space, permissions and keys. Then run `shoal backup`.
    rules: [ShoalBackupFailing]
  backup-overdue:
    shows: ["The last good backup is … old"]
    means: The controller's newest backup is older than two of its scheduled intervals.
    remedy: Run `shoal backup`, and fix any error that it reports.
    rules: [ShoalBackupFailing]
  drill-failed:
    shows: ["The backup of … failed its restore drill"]
    means: A [drill](docs/guides/drills.md) couldn't restore the newest backup, found it damaged, or found that an application doesn't work on it.
    remedy: Fix the cause in the message, and make a new backup. Then run `shoal backup drill SERVICE`. A good drill ends the alert.
  drill-no-room:
    shows: ["The backup of … has no room for its restore drill"]
    means: The restored copy wouldn't fit on the disk, so the backup isn't proved.
    remedy: Free as much space as the message names, and run `shoal backup drill SERVICE`.
  drill-overdue:
    shows: ["The backup of … hasn't been restored for"]
    means: For two intervals, no drill could be tried. The message gives the last reason.
    remedy: Remove that reason, and run `shoal backup drill SERVICE`.
  backup-key-not-saved:
    shows: ["The backup key was never exported"]
    means: Backups are encrypted with a key that only the controller's host has. If you lose the host, they are useless.
    remedy: Run `shoal backup key`, and keep the key on another machine.
  data-not-backed-up:
    shows: ["… holds data, but has no backup", "The backups of … are only on its own hosts"]
    means: A service such as a database has no backup that would survive its hosts. The controller's backup doesn't include that data.
    remedy: Set up [off-site backups](docs/guides/off-site.md), or set the service's [backup parameters](docs/reference/parameters.md), such as PostgreSQL's `backupRepository`.
  data-backup-late:
    shows: ["The last backup of … is … old"]
    means: The service has missed two backups, and the time for making one (at most an hour) has passed too.
    remedy: Look for the backup's error with `shoal service show SERVICE` and `shoal logs --service SERVICE`.
  data-backup-failed:
    shows:
      [
        "The backup of … has failed",
        "The backup of … has no room on its host",
        "The data of … is gone from a node",
      ]
    means: A node couldn't back up the service's files on its host or to the [bucket](docs/guides/off-site.md), or made no progress for five minutes. Data that is [gone](docs/guides/off-site.md#when-a-host-has-lost-its-data) isn't backed up.
    remedy: Read the error with `shoal logs --service SERVICE --source off-site`. The node tries again after five minutes.
  backups-paused:
    shows: ["The backups of … are paused", "Scheduled backups of the controller are paused since its restore"]
    means: Restored or empty data might be a mistake, or only a test. So it neither adds to the earlier backups nor removes them.
    remedy: Check the data. Then remove `restore` from the spec for a service, or run `shoal backup` for the controller.
  nodes-ahead:
    shows: ["… ahead of the controller…. No node will be changed until you decide"]
    means: >-
      Nodes have seen changes that the controller doesn't know, usually because it was
      [restored from a backup](docs/guides/restore.md). It changes no node, so that it doesn't undo them by accident.
    remedy: >-
      Compare both states with `shoal recovery show`. Keep the newer one with `shoal recovery adopt`, or roll out the
      restored one with `shoal recovery apply`.
    rules: [ShoalControllerOnHold]

Updates:
  security-updates-pending:
    shows: [Security updates are pending]
    means: The package manager of these hosts has security updates to install.
    remedy: Run `shoal system-update`, which [updates one host after another](docs/guides/system-updates.md).
    rules: [ShoalHostsOutdated]
  reboot-needed:
    shows: [A reboot is needed]
    means: An installed update, such as a new kernel, only takes effect after a reboot.
    remedy: Run `shoal system-update`.
    rules: [ShoalHostsOutdated]
  security-updates-pinned:
    shows: [Versions in the spec hold back security updates]
    means: A package has a security update, but the spec asks for a fixed version of it.
    remedy: List the packages with `shoal system-update --dry-run`, and raise or remove their versions in the spec.
  update-check-failed:
    shows: [The check for system updates failed]
    means: These hosts couldn't ask their package manager for updates, so pending ones may go unreported.
    remedy: See the error with `shoal system-update --dry-run`. Check the hosts' package sources and proxy.
  restart-pending:
    shows: ["Service … needs a … on …"]
    means: An [update of the host](docs/guides/automatic-updates.md) replaced files that the running service still uses.
    remedy: >-
      If the notice says that Shoal will do it, wait. Otherwise, it gives the reason and a command. Run that at a time when
      an interruption is acceptable.
  maintenance-in-progress:
    shows: ["… in progress|: …. |Show details|: |shoal maintenance show"]
    means: A system update, an upgrade or a restart is going from node to node, or waits for its turn.
    remedy: Follow it with `shoal maintenance show`, or stop it with `shoal maintenance abort`.
  maintenance-failed:
    shows: ["… failed|: …. |Show details|: |shoal maintenance show"]
    means: A system update, an upgrade or a restart failed. The notice stays until the next one starts, or for a week.
    remedy: Find the node and its error with `shoal maintenance show`. Fix the cause, and repeat the command.
    rules: [ShoalMaintenanceFailed]
  upgrade-in-progress:
    shows: ["The upgrade to version … is in progress on the controller"]
    means: An [upgrade of Shoal](docs/guides/upgrade.md) has begun, and hasn't reached the agents yet.
    remedy: None is needed.
  upgrade-failed:
    shows: ["The upgrade to version … failed"]
    means: An upgrade of Shoal failed before it reached the agents. The notice stays for a day.
    remedy: Read the error with `shoal upgrade show`, fix its cause, and start the upgrade again.
  versions-differ:
    shows:
      [
        "These nodes keep serving, but get no changes until their agents are upgraded",
        "These nodes keep serving, but get no changes until the controller is upgraded",
        These agents run another patch version,
      ]
    means: >-
      Some agents run another version than the controller. An agent of another release keeps its services as they are. It
      still reports, can be drained, and gets its lease, certificates and keys. Rollouts skip its node, which catches up
      after the upgrade. A different patch version changes nothing.
    remedy: Run [`shoal upgrade`](docs/guides/upgrade.md). It names the hosts that it can't upgrade, and the command to run on them.

Licenses and leases:
  license-expiring:
    shows: ["The license … expires in …"]
    means: The [license](docs/guides/licensing.md) expires soon, and no installed license follows it directly. Receivers get one message on each of the license's warning days, by default 30, 15, 7 and 1 days before.
    remedy: &install Get a new license from your vendor, and run `shoal license install FILE`.
    rules: [ShoalLicenseEnding]
  license-grace:
    shows: ["The license … expired at …. Its grace period lasts …"]
    means: The license has expired, but its limits still apply until the end of the grace period.
    remedy: *install
    rules: [ShoalLicenseEnded]
  license-expired:
    shows: ["The license … expired at …. Services keep running within the limits of the free tier"]
    means: The license and its grace period have both ended.
    remedy: *install
    rules: [ShoalLicenseEnded]
  license-not-begun:
    shows: [No license is in force yet]
    means: The installed license starts in the future. Until that date, the limits of the free tier apply.
    remedy: Wait, or install a license that is valid now.
  license-gap:
    shows: ["No license is in force from … to …"]
    means: The next license starts some time after the current one ends.
    remedy: Install a license that covers the gap.
  license-refused:
    shows: ["The license … is not in use: …"]
    means: A license can't be used, for example because it is damaged or was issued for another cluster. While another license is in force, this is only a warning, and isn't sent.
    remedy: Run `shoal license show` for the reason. Install a valid license, and remove this one with `shoal license rm`.
    rules: [ShoalLicenseRefused, ShoalLicenseProblem]
  license-clock-wrong:
    shows: ["On the controller's host |the clock is …"]
    means: The controller's clock has jumped, or its host was off. Shoal doesn't yet trust the clock to decide whether a license is valid.
    remedy: If the host was off and `date` is right, wait an hour. Otherwise correct the host's clock, for example with `timedatectl set-ntp true`.
  license-nodes-exceeded:
    shows: ["… nodes are enrolled, but … allows …"]
    means: The cluster has more nodes than the license allows. They keep running, but no other node can join.
    remedy: Install a larger license, or remove nodes.
  license-sites-exceeded:
    shows: ["Nodes are at … locations, but … allows …"]
    means: The cluster has more locations than the license allows. They keep running, but you can't add another one.
    remedy: Install a larger license, or remove the nodes of a location.
  license-site-refused:
    shows: ["It stays at location … until there is room"]
    means: A node's configuration names a new location for which the license has no room. The node keeps its old location.
    remedy: Install a license with more locations, or set `node.site` in its `agent.yaml` back.
  lease-expired:
    shows: ["The lease of node … has expired and wasn't renewed"]
    means: The node's lease, its time-limited share of the license, has run out. After a grace period, the node degrades.
    remedy: Check the license with `shoal license show`, and run `shoal doctor` on the controller and the node.
    rules: [ShoalLeaseDegraded]
  lease-degraded:
    shows: ["Node … is degraded: it serves within the limits of the free tier, outside the cluster's gossip"]
    means: The node's lease and its grace period have ended. [Its services keep running](docs/guides/outages.md).
    remedy: Restore the node's connection to the controller, and check `shoal license show`. It then recovers by itself.
    rules: [ShoalLeaseDegraded]
  requests-refused:
    shows: ["… refused … requests/s in the last 5 min, because of the limit of its lease"]
    means: A service got more requests per second on one node than the license allows, and refused the excess.
    remedy: Install a license with a higher limit, or spread the requests over more nodes. If the node is degraded, fix that.

Logins and the audit log:
  sso-failing:
    shows: ["Single sign-on has been failing since …"]
    means: The controller can't use the [identity provider](docs/guides/single-sign-on.md). Local users can still log in.
    remedy: Check that the provider is up, and compare its issuer and client with `shoal settings show sso`.
    rules: [ShoalSingleSignOnFailing]
  sso-unchecked:
    shows: ["People who are disabled at the identity provider may keep their sessions. …"]
    means: With its present settings, the provider may not tell Shoal that somebody was disabled. An admin could stay one until their session ends.
    remedy: Change the setting in the notice; see [the notes on providers](docs/guides/single-sign-on.md#providers). Until then, also run `shoal user disable sso:NAME`.
  proxy-hides-clients:
    shows: ["Login limits and the audit log can't identify the clients behind the proxy …"]
    means: Somebody logged in through a reverse proxy that isn't trusted, or that doesn't pass on the client's address.
    remedy: >-
      Let [the proxy](docs/guides/reverse-proxy.md) set `X-Forwarded-For`, and add its address to `http.trustedProxies`.
  api-token-expiring:
    shows: ["The API token … expires"]
    means: An API token expires soon. Tokens that were issued for less than a week aren't reported.
    remedy: &rotate >-
      Run `shoal api-token rotate NAME`, and give the new token to the program that uses it. If nothing uses it, run
      `shoal api-token revoke NAME`.
    rules: [ShoalApiTokenExpiring]
  api-token-expired:
    shows: ["The API token … expired"]
    means: An API token expired in the last week. Requests with it are refused.
    remedy: *rotate
    rules: [ShoalApiTokenExpiring]
  api-token-orphaned:
    shows: ["The API token … is suspended, because … is no longer an admin"]
    means: The admin who issued the token was removed, demoted or disabled, and may have a copy. Requests with it are refused.
    remedy: >-
      Run `shoal api-token rotate NAME`, and give the new token to the program that uses it. If you trust that person with
      the old value, run `shoal api-token resume NAME`. If nothing uses it, run `shoal api-token revoke NAME`.
  api-tokens-restored:
    shows: [API tokens from a backup are suspended]
    means: A backup doesn't show which tokens were revoked or rotated later. Requests with any of its tokens are refused.
    remedy: Review `shoal api-token ls`. Revoke or rotate those tokens again, and run `shoal api-token resume NAME` for the others.
  console-certificate-unusable:
    shows: ["The console uses …, because …"]
    means: The controller can't load `http.certificateFile` or `http.keyFile`, and uses another certificate meanwhile.
    remedy: Both must be PEM files that the user `shoal` can read. The key must fit the certificate, and have no passphrase.
    rules: [ShoalConsoleCertificate]
  console-certificate-expiring:
    shows: ["The console's certificate … expires on …"]
    means: Your own certificate for the console has less than 14 days, and less than a quarter of its lifetime, left.
    remedy: &console Replace [the files](docs/guides/reverse-proxy.md) that `http.certificateFile` and `http.keyFile` name.
    rules: [ShoalConsoleCertificate]
  console-certificate-expired:
    shows: ["The console's certificate … expired on …"]
    means: Browsers refuse the console. Agents don't depend on this certificate.
    remedy: *console
    rules: [ShoalConsoleCertificate]
  console-certificate-other-name:
    shows: ["… isn't valid for …, the name in http.publicUrl"]
    means: The console's certificate lacks its public name. That is fine if a proxy in front expects another name.
    remedy: If browsers connect directly, get a certificate for that name, or correct `http.publicUrl`.
  audit-damaged:
    shows: [The audit log failed its check]
    means: Entries of the [audit log](docs/guides/audit.md) are missing, were changed, or can't be verified.
    remedy: List them with `shoal audit verify`. Once you know the cause, `shoal audit accept` records it and ends the notice.
    rules: [ShoalAuditLogDamaged]
  audit-syslog-failing:
    shows: ["Audit entries can't be sent to syslog"]
    means: The controller can't reach the syslog server. It keeps the entries, and sends them later.
    remedy: Check the server, and its address and CA in `controller.yaml`.
    rules: [ShoalAuditSyslogBehind]

Controllers:
  controller-overloaded:
    shows: [The controller is overloaded]
    means: The controller is short of processor time, and has asked the agents to send metrics less often.
    remedy: If it stays after a restart or a large rollout has ended, [reduce the load](docs/guides/overload.md).
  settings-unusable:
    shows: ["The stored settings of … aren't in force"]
    means: The settings for alerts, backups or single sign-on that you stored with the console or a command can't be used.
    remedy: See the problem with `shoal settings show SECTION`, and store corrected settings.
  check-failed:
    shows: ["The controller couldn't check …, so warnings may be missing"]
    means: One of the checks behind `shoal status` ended with an unexpected error. The other checks still ran.
    remedy: Look for `check failed` in `journalctl -u shoal-controller`.
  controller-not-taken-over:
    shows: ["This controller's data was copied or restored. Nodes still look for the controller on …"]
    means: You started the controller on a new host, and the nodes haven't been moved to it.
    remedy: If this host should manage the cluster, run `shoal controller take-over` on it.
  controller-standby:
    shows: [This controller is on standby and changes nothing]
    means: Another copy of this controller has taken over the cluster.
    remedy: Stop this controller. Only if it should be the active one, run `shoal controller take-over`.
    rules: [ShoalTwoControllers, ShoalControllerOnHold]
  controller-duplicate:
    shows: ["A second controller of this cluster is running on …"]
    means: A former or copied controller is still running. It is on standby, and changes nothing.
    remedy: Run `systemctl disable --now shoal-controller` on its host.
    rules: [ShoalTwoControllers]
  controller-offline:
    shows: ["Controller … is offline, or can't reach etcd"]
    means: >-
      One of [several controllers](docs/guides/controllers.md) is missing. If your only controller is down, it can't report
      that itself, but Prometheus can.
    remedy: >-
      On its host, run `shoal doctor` and `systemctl restart shoal-controller`. If one of several is gone for good, run
      `shoal controller rm NAME`.
    rules: [ShoalControllerOffline, ShoalControllerAbsent]
  controller-no-leader:
    shows: ["Controller … knows no leader that can make changes"]
    means: No controller leads, or this one can't use etcd. Services keep running, but you can't change them.
    remedy: If it lasts, run `shoal controller ls` on that host. It shows the state of etcd and of each controller.
    rules: [ShoalNoLeader]
  controller-read-only:
    shows: ["Changes and rollouts wait, because the leader can't renew its lease in etcd"]
    means: Without etcd, the leader can't be sure that it still leads, so it changes nothing.
    remedy: Check etcd with `shoal controller ls`. Work continues by itself when etcd is back.
    rules: [ShoalControllerOnHold]
  controller-cannot-lead:
    shows: ["Controller … can't lead: …"]
    means: This controller's last attempt to become the leader failed, so you can't count on it in a failover.
    remedy: Fix the error in the message on that controller's host.
    rules: [ShoalControllerCannotLead]
  controller-settings-differ:
    shows: ["Controllers … and … have different settings"]
    means: Only the leader's settings apply, so the cluster would behave differently after a failover.
    remedy: Make the named settings equal in each `controller.yaml`, and restart the controllers that you changed.
    rules: [ShoalControllersDiffer]
  controller-versions-differ:
    shows: [The controllers run different versions]
    means: An upgrade is in progress, or has left out a controller.
    remedy: "[Upgrade](docs/guides/upgrade.md) the older controllers."
    rules: [ShoalControllersDiffer]

etcd:
  etcd-unreachable:
    shows: [etcd is unreachable]
    means: This controller can't use any member of etcd. The message gives the reason for each one.
    remedy: Check that [etcd](docs/guides/etcd.md) runs, and check the endpoints and certificates under `store.etcd` in `controller.yaml`.
    rules: [ShoalEtcdUnavailable]
  etcd-no-quorum:
    shows: [etcd has no quorum]
    means: At least half of etcd's members are down or cut off. Services keep running, but you can't change them.
    remedy: Start or reconnect members until more than half of them are up.
    rules: [ShoalEtcdUnavailable]
  etcd-member-down:
    shows: ["etcd is missing … of … members"]
    means: etcd still has its majority, but may not survive the loss of another member.
    remedy: Start or replace the members that the message names.
    rules: [ShoalEtcdMemberOffline]
  etcd-nearly-full:
    shows: ["etcd uses … MiB, and will refuse all changes at its quota"]
    means: etcd's database has reached 80% of its quota.
    remedy: Check that etcd runs with `--auto-compaction-retention=10m`, then run `etcdctl defrag --cluster`.
    rules: [ShoalEtcdNearlyFull]
  etcd-full:
    shows: [etcd is over its space quota and refuses all changes]
    means: etcd has raised its space alarm, and accepts no writes until you free space and clear the alarm.
    remedy: Run `etcdctl compact REVISION` with etcd's current revision, `etcdctl defrag --cluster` and `etcdctl alarm disarm`.
  etcd-slow:
    shows: ["etcd takes … ms per write"]
    means: The median write takes 150 ms or more, which slows down changes and rollouts.
    remedy: Check the disks of etcd's hosts, and the network between them.
    rules: [ShoalEtcdSlow]
  etcd-certificate-expiring:
    shows: ["The client certificate for etcd, …, expires on …"]
    means: The controller's certificate for etcd has at most 14 days, and at most a quarter of its lifetime, left.
    remedy: &etcd Replace `store.etcd.certificateFile` and its key. The controller reads them again without a restart.
    rules: [ShoalEtcdCertificateExpiring]
  etcd-certificate-expired:
    shows: ["The client certificate for etcd, …, expired on …"]
    means: etcd refuses new connections from this controller.
    remedy: *etcd
