# The texts of the alert service-warning, for docs/reference/notices.md: each with its meaning and remedy.
# notices.mjs checks that the folder in `from` has each text. … stands for names and numbers.

- title: Any service
  from: packages/agent/src
  warnings:
    its logs don't reach the collector: The node can't send to the [collector](docs/guides/log-collector.md) in `logs.otlp`, so lines wait. Check its address, token and CA.
    the collector rejected log lines in the last hour: These lines are lost. Look for the reason in the collector's own log.
    it can't write to … in its release, which is read-only: The application has logged this in the last hour. Add the directory to [`scratchPaths` or `dataPaths`](docs/guides/writable-paths.md).
    it can't write to …, because the sandbox is read-only there: The same, for a path outside the release. Add the directory to [`writablePaths`](docs/guides/writable-paths.md#other-directories).
    the last run of … failed: The service is a systemd timer, and its job failed. Read the job's journal on the node.
    "GET …: answered …": The application passes its health check, but answers with 400, 421 or 5xx for a host name of its load balancer. Add that name to the hosts that it allows.

- title: Services with data
  from: blueprint-kit
  warnings:
    less than 5 % of the disk of … is free: The service will soon be unable to store data. Free some space, or enlarge the disk.
    the storage for backups doesn't answer: A backup has made no progress for five minutes. Check the server behind `backupDirectory`.
    the disk of … is full: Writes fail. Free some space, but don't delete files of the database.
    the file system of … is read-only: Writes fail. Look for a disk error with `journalctl -k`, and repair the file system.

- title: redis-client
  from: blueprints/redis-client
  warnings:
    no primary of … answers: The tunnel on this node finds no Redis primary. Check the Redis service, and the firewall in between.
    stunnel accepted no new connections, and was restarted: The tunnel hung, and clients had to reconnect. If that repeats, check the host's load.

- title: blocklist
  from: blueprints/blocklist
  warnings:
    bans aren't updated, because …: The service can't get the list of bans from its node's agent. Check that the agent runs.
    can't write …: The list of bans can't be saved for the next start. Check the node's disk.
    nothing is detected, because none of the files in accessLogs can be read: Correct `accessLogs`, and run the service on the load balancer's nodes.
    a file in accessLogs doesn't have the JSON format of the built-in blueprints: Attacks in that file go unnoticed. List only access logs of built-in blueprints.
    scans aren't detected, because …: CrowdSec isn't working. Look for its error in the service's logs.
    CrowdSec is starting: Scans aren't detected yet. If this lasts, read the service's logs.

- title: dns-failover
  from: blueprints/dns-failover
  text: The service also passes on errors of the DNS provider. Records can't change until you have fixed those.
  warnings:
    No balancer is known yet: There is no address to publish. Check that the load balancer's service runs.
    The standby site … has no known address: That location can't take over. Check its name, and that it runs a load balancer.
    "Site … answers, but isn't published: gossip has no balancer there": The address answers, but no agent confirms a load balancer there. Check that location's agents and gossip port.
    but stays published because another node finds it healthy: The nodes disagree about an address. Check the network between this node and that address.
    but stays published because no other address serves: All locations fail their checks. Repair the load balancers or their backends.

- title: files
  from: blueprints/files
  warnings:
    … doesn't answer: A peer is down or blocked, and gets no changes. Check that node, and the firewall for `peerPort`.
    … doesn't replicate: Syncthing doesn't work on that peer. Read the service's logs there.
    … doesn't have this node as a peer: The nodes have different lists of peers. Let the rollout finish, or retry it.
    no changes arrive from …: Replication from that peer is stuck. Check the firewall for `listenPort`, and the peer's disk.
    "… runs Syncthing …, and this node …; upgrade the older one": The nodes' versions differ. Update the host with the older one.
    the clock of … differs by more than … s, so older changes can win conflicts: Run `timedatectl set-ntp true` on both nodes.
    … has conflicts: A file was changed on two nodes at once. List the conflicts with the command in the warning, and keep the right version.
    … has files that can't be replicated: List the files and their errors with the command in the warning.
    … isn't watched, so changes take minutes: The host has run out of inotify watches. Raise `fs.inotify.max_user_watches`.
    … differs from the spec: Somebody edited a versioned folder on the node. Restore it with the `repair` command in the warning.
    the last backup failed: &backup Fix the error in the warning. Check the space and the permissions where backups are written.

- title: keepalived
  from: blueprints/keepalived
  warnings:
    … has no link: The network interface for the floating address is down. Check the interface and its cable.
    "… doesn't answer at 127.0.0.1:…": "keepalived can't check the load balancer. Run that on the same node, with `listenOn: all` and the same `adminPort`."
    VRRP adverts from … don't reach …: A failover will be slower. Allow IP protocol 112 between the nodes, and check keepalived on the other one.
    … is online, but … can't reach it at TCP port …: A drain can't move the address, and both nodes may hold it. Allow that port and IP protocol 112.
    failed to …: A step that keeps connections open while the address moves has failed. The address still moves. Fix the quoted error.

- title: keycloak
  from: blueprints/keycloak
  text: The service also passes on the error if Keycloak refuses a realm or its signing keys. Correct the realm in the spec.
  warnings:
    the clock is …, so tokens are refused as …: The nodes' clocks disagree. Run `timedatectl set-ntp true` on each.
    some nodes aren't in this node's cache cluster: The nodes don't share their caches. Open the two TCP ports in the warning between them.
    its providers or themes differ from those of …: The nodes got different files from the folder in `extensions`. [Upload them](docs/guides/keycloak-extensions.md) instead.
    … has changed, but Keycloak keeps the earlier files: The folder in `extensions` was edited after the node had copied it. Upload it, give it a new path, or revert the edit.
    realm … was changed in Keycloak: A value from the spec was changed in Keycloak's admin console. Change the spec too, or restore it with the action `reset`.
    realm … is missing: The realm was deleted in Keycloak. Remove it from the spec, or create it again with the action `reset`.
    the client … is missing or was changed in Keycloak: An application's login depends on this client. Restore it with the action `reset`.
    Keycloak refuses the client …: Shoal's own client in Keycloak no longer works. Run the command in the warning on the node.
    realm … has the frontend URL …, which overrides publicUrl: The realm uses another address than the spec says. Clear its frontend URL in Keycloak.
    realm … can't log in at its directory: Users from LDAP can't log in. Check that the directory runs, and that its `readerPassword` is the realm's `directory.password`.
    disabled users keep their sessions: Allow the directory's reader to search `pwdEndTime` and `pwdAccountLockedTime`, in the directory's parameter `access`.
    the groups … have the same name: Keycloak merges these LDAP groups into one. Rename one, or set `directory.groupsBase`.
    its directory can't be checked for disabled users and groups: A search in the directory failed. Fix the quoted error.
    its directory may still accept people who were disabled in Keycloak: A write to the directory failed. Fix the quoted error. The node retries.
    the realms can't be compared: Keycloak's admin API returned an error, so changes by hand go unnoticed. Read Keycloak's log.

- title: openldap
  from: blueprints/openldap
  warnings:
    replication is off on …: That server doesn't exchange changes with the others. See `shoal service report SERVICE status`, and [OpenLDAP](docs/guides/openldap-recovery.md).
    "no replication with …: its server doesn't answer, or has another directory": Check that node and the firewall. If it has the wrong data, replace that with the action `rebuild`.
    changes from … are late: Replication is further behind than `maxLag`. Check the load of both nodes, and the network.
    "… runs OpenLDAP …, and this node …; upgrade the older one": The nodes' versions differ. Update the host with the older one.
    the clock of … is … this node's: Clocks differ by over 2 seconds, so an older change can overwrite a newer one. Run `timedatectl set-ntp true` on both.
    entries differ between the servers: List them with the action `compare`. Then run the action `repair` on the node whose data is right.
    changes on separated servers were overwritten: Servers changed the same entries while they had no contact. List the lost changes with the action `conflicts`, and repeat those that matter.
    the database is almost full; raise maxGigabytes: It has over 90% of its maximum size, at which writes fail. Raise `maxGigabytes`.
    expired entries aren't deleted: The regular cleanup fails, so the directory grows. Fix the quoted error.
    the last backup failed: *backup

- title: postgresql
  from: blueprints/postgresql
  text: >-
    A warning that begins with the name of a background job, such as `backup:`, `etcd:` or `databases:`, quotes the error
    with which that job has been failing for 30 seconds. The job is retried by itself.
  warnings:
    no replica confirms writes, so there is no failover: The primary has no synchronous replica. See why with `shoal service run SERVICE status`, and start or rebuild a replica.
    no replica in another location confirms writes: A replica beside the primary has stepped in. Start or rebuild a replica in another location, which then takes over by itself.
    the synchronous replica may be in the primary's location: The service was created by a blueprint without this parameter. Set `synchronousReplica` to `other-site`, so that it survives the loss of a location, or to `any-site` to keep its writes as fast as they are.
    since force-quorum, the service runs without: These nodes haven't joined the new generation. Start them where they can reach the others, or replace them in `nodes`.
    data that the service may lack since force-quorum or a failover is kept in: The node has set its former data aside. Copy what you need from it, then delete the folder.
    WAL can't be written to the backup repository: New changes aren't backed up, and pile up on the primary's disk. Check the repository's address, keys and space.
    WAL has waited for the backup repository for over 3 minutes: The repository hangs, or is too slow. New changes aren't backed up. Check its server and the network.
    WAL was discarded, because the backup repository didn't take it: More than `maxWaitingWal` was waiting, or the default repository had no room. Repair the repository. The primary then makes a backup, which ends the gap.
    there is no room for a backup in: The database keeps running, but gets no new backups. Free some space on that disk, lower `fullBackupsKept`, or send the backups [off-site](docs/guides/off-site.md).
    the last backup has found a damaged page in the database: The primary's disk has damaged data. See [what to do](docs/guides/postgresql-backups.md#if-a-page-is-damaged).
    The database … had rows, but has none now: Its tables were dropped or emptied. [Restore it](docs/guides/postgresql-dumps.md#restore-a-database-to-a-point-in-time), or run the action `drill` with `accept-empty`.
    these settings need another restart: PostgreSQL still runs with their old values. Run `shoal service restart SERVICE`.
    the password of the user postgres was changed by hand: Shoal has set it back, because the nodes log in to each other with it. The warning ends after ten minutes. For SQL as the superuser, run `sudo -u postgres psql` on a node.
    these users' passwords were changed by hand: Applications that use the spec's passwords can't log in. Put the new passwords into their secrets and apply the spec. The next failover or switchover sets them back.
    default_transaction_read_only is on: Writes fail on the server, or in the named database. Unless you intend that, reset this setting in PostgreSQL.
    the users of databases that the spec doesn't list can still log in: List each database under `databases`, or disable its user with the action `disable-login`.
    PostgreSQL … gets no security fixes after: This major version ends within half a year, or has ended. [Upgrade the service](docs/guides/postgresql-upgrade.md).
    the data of PostgreSQL … is kept on each node: A major upgrade or its rollback has left a copy. When your applications work, delete it with the action `upgrade-confirm`.
    the nodes run different versions: A replica's software differs from the primary's. Update the hosts with the older versions.

- title: redis
  from: blueprints/redis
  warnings:
    writes are refused, because too few replicas are connected: The primary refuses writes that a failover could lose. Bring the replicas back.
    no failover is possible: If the primary fails now, no replica takes over. See `shoal service report SERVICE replication`, and repair the nodes that it marks.
    the nodes run different versions of Redis: Only nodes with the older version can become the primary. Update those hosts.
    Sentinel is in TILT mode: Sentinel takes no part in failovers for a while after a clock jump or a stall. If that repeats, check the host's clock and load.
    … has the data of another Redis service: That node doesn't join, because its data would be overwritten. Decide which data to keep; see [Redis](docs/guides/redis-recovery.md).
    the clock of … differs from this node's by more than …: Keys expire at the wrong time. Run `timedatectl set-ntp true` on both nodes.
    Redis can't write its files: Redis can't save its data. Check the node's disk.
    Redis uses more than 90 % of maxMemory: At the limit, writes fail. Raise `maxMemory`, or delete keys.
    the tunnel to the primary is closed: Nothing listens on `tunnelPort`, so its clients can't connect. Read the service's logs, and restart it on that node.
    backups fail: *backup
