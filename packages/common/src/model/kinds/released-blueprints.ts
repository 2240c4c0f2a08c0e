// Stored revisions hold released blueprints, which never change. This file declares for them what they can't. Outside of
// recipes and adoption, no other code knows a blueprint by its name.

import type { BlueprintKind } from './blueprint-kinds.js';

/** The versions of a built-in blueprint from before the key `kind`. */
export interface ReleasedBlueprint {
  readonly name: string;
  readonly kind: BlueprintKind;
  /**
   * A kind that was added after they and their copies had declared `other`. It can't replace `kind`, because a manifest
   * names each kind that differs from that, and would get another hash.
   */
  readonly laterKind?: BlueprintKind;
  /** Parameters that all of them have, and by which a renamed copy is recognized. Absent: that isn't needed. */
  readonly signature?: readonly string[];
  /** The adapter that has replaced the logic of their templates. */
  readonly adapter?: 'haproxy' | 'nginx-lb';
  /** Users had this name before it was built in, so any other blueprint with it hides the built-in one. */
  readonly isShadowable?: boolean;
}

/** Sorted by name. */
export const releasedBlueprints: readonly ReleasedBlueprint[] = [
  {
    name: 'adopted-haproxy',
    kind: 'adopted',
    signature: ['unit', 'files', 'secrets', 'overwrite', 'probes'],
  },
  { name: 'adopted-krakend', kind: 'adopted' },
  { name: 'adopted-nginx', kind: 'adopted' },
  {
    name: 'app',
    kind: 'application',
    signature: ['stripDirectory', 'tasksOnly', 'writablePaths'],
    isShadowable: true,
  },
  { name: 'blocklist', kind: 'ban-enforcer', signature: ['allow', 'floodRate', 'banDuration'] },
  {
    name: 'container',
    kind: 'container-application',
    signature: ['image', 'containerPort', 'healthCommand', 'reloadCheck', 'secondsField'],
  },
  {
    name: 'dns-failover',
    kind: 'other',
    laterKind: 'dns-updater',
    signature: ['names', 'ttl', 'recoverAfter'],
  },
  { name: 'files', kind: 'shared-folders', signature: ['folders', 'keepDeleted', 'peerPort'] },
  {
    name: 'haproxy',
    kind: 'load-balancer',
    signature: ['service', 'paths', 'stickyCookie', 'lostTimeout', 'checkInterval', 'threads'],
    adapter: 'haproxy',
  },
  { name: 'jwks', kind: 'key-files', signature: ['signingKey', 'privatePath', 'privateFormat'] },
  { name: 'keepalived', kind: 'floating-address', signature: ['addresses', 'advertMs', 'routerId'] },
  { name: 'keycloak', kind: 'identity-server', signature: ['realms', 'automationSecret', 'cachePort'] },
  { name: 'krakend', kind: 'gateway', signature: ['endpoints', 'gateways', 'testRoutes'] },
  { name: 'nginx', kind: 'gateway', signature: ['upstreams', 'memberPort', 'workerConnections'] },
  {
    name: 'nginx-lb',
    kind: 'load-balancer',
    signature: ['service', 'paths', 'stickyCookie', 'triesTimeout', 'workerConnections'],
    adapter: 'nginx-lb',
  },
  {
    name: 'oauth2-proxy',
    kind: 'login-proxy',
    signature: ['keycloak', 'realm', 'endpoints', 'logoutUrl', 'certificate', 'cookieSecret'],
    isShadowable: true,
  },
  { name: 'openldap', kind: 'directory-server', signature: ['suffix', 'standardSchemas', 'replicationPort'] },
  {
    name: 'openldap-client',
    kind: 'directory-client',
    signature: ['service', 'certificate', 'tlsPort', 'suffix'],
  },
  { name: 'postgresql', kind: 'sql-database', signature: ['databases', 'patroniPort', 'etcdPeerPort'] },
  { name: 'redis', kind: 'key-value-store', signature: ['secondPassword', 'sentinelPort', 'tunnelPort'] },
  {
    name: 'redis-client',
    kind: 'key-value-client',
    signature: ['redisPort', 'sentinelPort', 'redisHealthPort'],
  },
];

const byName = new Map(releasedBlueprints.map((released) => [released.name, released]));

/** The built-in blueprint that `name` or `name@version` names; undefined: none. */
export function releasedByName(name: string): ReleasedBlueprint | undefined {
  return byName.get(name.replace(/@.*/, ''));
}

/** `since` is the first version with the fault. With `key`, it only affects services that have this key anywhere. */
type Fault = readonly [blueprint: string, since: string, fixedIn: string, text: string, key?: string];

const uncountedGrpc = "gRPC calls that fail aren't counted as errors";
const cutOffFromRedis = "an instance that can't reach a Redis in its needs keeps getting requests";
const copiedHeaders = 'clients can send the copyHeaders of forwardAuth on other routes';
const forgedUser = 'clients can name their own user in X-Forwarded-User, unless there is an access rule';
const forgedAtGateway = 'clients can name their own user in X-Forwarded-User';
const lostAtNewPort = 'requests fail while a backend changes its port';
const mixedVersions = 'by default, a split sends a page and its scripts to different backends';
const foreignPeers = "another service's certificate for the same name gives access to its data";
const emptyAfterLoss = 'it starts empty if its data and its backups are lost';
const startsEmpty = 'it starts empty after the loss of its data, and has no backups by default';
const ignoredByCommunity =
  'endpoints are open, because only KrakenD Enterprise knows the settings that guard them';
const hiddenHealth = "by default, a site's /healthz answers 200 even if all its backends are down";

/** What is known to be wrong in released versions, by what it puts at risk. */
export const releasedFaults: Readonly<Record<'data' | 'security' | 'other', readonly Fault[]>> = {
  data: [
    ['app', '1.0.0', '1.3.0', startsEmpty, 'dataPaths'],
    ['container', '1.0.0', '1.4.0', startsEmpty, 'volumes'],
    ['files', '1.0.0', '1.1.0', 'emptying a shared folder on one node deletes its files on all'],
    ['files', '1.0.0', '1.4.0', emptyAfterLoss, 'shared'],
    ['haproxy', '1.0.0', '1.5.0', 'a restart overwrites the access log'],
    ['openldap', '1.0.0', '1.1.0', 'a node that lost its data can start an empty directory'],
    ['openldap', '1.1.0', '1.4.0', emptyAfterLoss],
    ['postgresql', '1.0.0', '1.1.0', 'a node that once ran it alone can start as a second primary'],
    ['postgresql', '1.0.0', '1.2.0', 'a failover after a partition or a freeze can lose confirmed writes'],
    ['redis', '1.0.0', '1.1.0', 'a replica that lost its keys can be elected'],
    ['redis', '1.0.0', '1.1.0', 'a node that was removed before others can start alone with outdated data'],
    ['redis', '1.0.0', '1.4.0', emptyAfterLoss],
  ],
  security: [
    ['app', '1.0.0', '1.3.0', 'other services on its nodes can read its release'],
    ['files', '1.0.0', '1.4.0', foreignPeers],
    ['haproxy', '1.0.0', '1.8.0', forgedUser],
    ['haproxy', '1.5.0', '1.6.0', copiedHeaders, 'copyHeaders'],
    ['haproxy', '1.5.0', '1.7.0', "the password for one route can open another one's", 'passwords'],
    ['keycloak', '1.0.0', '1.1.0', "the mask in an exported realm becomes a client's secret"],
    [
      'keycloak',
      '1.1.0',
      '1.2.0',
      'users who are disabled in the directory keep their sessions',
      'directory',
    ],
    ['keycloak', '1.0.0', '1.4.0', 'its admin console and the realm master answer every client'],
    [
      'keycloak',
      '1.0.0',
      '1.4.0',
      'settings and clients that leave the spec stay in Keycloak, also after an undo',
    ],
    ['krakend', '1.0.0', '1.5.0', 'clients can choose their address if no proxy is listed'],
    ['krakend', '1.0.0', '1.5.0', 'every user of the host can read its environment'],
    [
      'krakend',
      '1.0.0',
      '1.8.0',
      'the gateway can replace its own program, which root runs at the next change',
    ],
    ['krakend', '1.0.0', '1.8.0', ignoredByCommunity, 'auth/api-keys'],
    ['krakend', '1.0.0', '1.8.0', ignoredByCommunity, 'auth/basic'],
    ['krakend', '1.0.0', '1.8.0', ignoredByCommunity, 'security/policies'],
    ['nginx', '1.0.0', '1.8.0', forgedAtGateway, 'upstreams'],
    ['nginx', '1.0.0', '1.8.0', forgedAtGateway, 'memberPort'],
    ['nginx', '1.0.0', '1.8.0', 'it serves dotfiles, such as .git', 'root'],
    ['nginx', '1.0.0', '1.8.0', 'it serves dotfiles, and other services can read its release', 'upload'],
    ['nginx-lb', '1.0.0', '1.8.0', forgedUser],
    ['nginx-lb', '1.5.0', '1.6.0', copiedHeaders, 'copyHeaders'],
    ['oauth2-proxy', '1.0.0', '1.1.0', 'the default download, 7.15.1, has known vulnerabilities'],
    ['openldap', '1.0.0', '1.1.0', 'an imported administrator keeps the old password'],
    ['openldap', '1.0.0', '1.4.0', foreignPeers],
    ['postgresql', '1.0.0', '1.4.0', foreignPeers],
    ['redis', '1.0.0', '1.4.0', foreignPeers],
  ],
  other: [
    ['app', '1.0.0', '1.3.0', "its user's entry names a home in /home, which the program may not read"],
    ['app', '1.0.0', '1.3.0', cutOffFromRedis, 'needs'],
    ['container', '1.0.0', '1.4.0', cutOffFromRedis, 'needs'],
    ['app', '1.2.0', '1.3.0', 'PHP gets a chunked request body empty', 'phpRoot'],
    [
      'app',
      '1.2.0',
      '1.3.0',
      "behind HTTPS, Apache's redirects lead to http://, or to themselves",
      'phpRoot',
    ],
    ['blocklist', '1.0.0', '1.1.0', "Python 3.10 ignores HAProxy's log"],
    ['files', '1.0.0', '1.1.0', "the program doesn't start on Python 3.10"],
    ['haproxy', '1.0.0', '1.7.0', "a POST that its backend doesn't answer can run twice, and isn't logged"],
    ['haproxy', '1.6.0', '1.7.0', 'a client that leaves during a restart can crash HAProxy 2.6'],
    ['haproxy', '1.0.0', '1.8.0', hiddenHealth],
    ['haproxy', '1.0.0', '1.8.0', uncountedGrpc],
    ['haproxy', '1.0.0', '1.8.0', lostAtNewPort],
    ['haproxy', '1.0.0', '1.8.0', "maxBodySize doesn't limit a body without Content-Length"],
    ['haproxy', '1.0.0', '1.8.0', mixedVersions, 'split'],
    ['keepalived', '1.0.0', '1.1.0', "the program doesn't start on Python 3.10"],
    ['keycloak', '1.0.0', '1.1.0', "new groups and clients' service accounts aren't added to a realm"],
    ['keycloak', '1.0.0', '1.1.0', "the device flow's settings are reset"],
    ['keycloak', '1.0.0', '1.1.0', 'a change of the mail server loses its password from Keycloak 26.8'],
    ['krakend', '1.0.0', '1.5.0', 'a rate limit of 0 or below 1 becomes 1 a second'],
    ['krakend', '1.0.0', '1.5.0', "the license's limit applies per `every` instead of per second"],
    ['krakend', '1.0.0', '1.5.0', "an endpoint's own `max_rate: 0` can make the configuration invalid"],
    ['nginx', '1.0.0', '1.5.0', "a proxy_set_header in extraConfig removes Shoal's headers"],
    ['nginx', '1.1.0', '1.5.0', "logrotate can't make it reopen its logs on Debian"],
    ['nginx', '1.0.0', '1.8.0', hiddenHealth, 'upstreams'],
    ['nginx', '1.0.0', '1.8.0', hiddenHealth, 'memberPort'],
    ['nginx-lb', '1.0.0', '1.8.0', hiddenHealth],
    ['nginx', '1.0.0', '1.8.0', uncountedGrpc, 'upstreams'],
    ['nginx', '1.0.0', '1.8.0', uncountedGrpc, 'memberPort'],
    ['nginx-lb', '1.0.0', '1.8.0', lostAtNewPort],
    ['nginx-lb', '1.0.0', '1.8.0', mixedVersions, 'split'],
    ['nginx-lb', '1.0.0', '1.5.0', "a proxy_set_header in extraConfig removes Shoal's headers"],
    ['nginx-lb', '1.1.0', '1.5.0', "logrotate can't make it reopen its logs on Debian"],
    ['nginx-lb', '1.0.0', '1.8.0', uncountedGrpc],
    ['openldap', '1.0.0', '1.1.0', "the server doesn't start on Debian 13 or Python 3.10"],
    ['postgresql', '1.0.0', '1.2.0', 'a primary that accepts no connections counts as healthy'],
    ['postgresql', '1.0.0', '1.4.0', 'a service such as db also collects the log of db-2 on the same node'],
    ['redis', '1.0.0', '1.1.0', "the program doesn't start on Python 3.10"],
  ],
};

/** What a newer version does differently, so that some operators must act before they update. */
export interface ReleasedChange {
  readonly name: string;
  /** The first version with the change, by blueprint. */
  readonly since: Readonly<Record<string, string>>;
  /** It only concerns services that have one of these keys anywhere. */
  readonly with?: readonly string[];
  /** It doesn't concern those that set this parameter for all their nodes. */
  readonly without?: string;
  readonly risksData?: true;
  readonly text: string;
}

/** Those that risk data come first. */
export const releasedChanges: readonly ReleasedChange[] = [
  {
    name: 'old-logs',
    since: { haproxy: '1.6.0', nginx: '1.6.0', 'nginx-lb': '1.6.0', keycloak: '1.2.0', postgresql: '1.2.0' },
    risksData: true,
    text: 'The update deletes old lines from log files that exceed 256 MiB, or 5% of a small disk. To keep them, copy them elsewhere, or add "logFiles: { maxBytes: off }" to agent.yaml after the agents are upgraded',
  },
  {
    name: 'health-port',
    since: { postgresql: '1.2.0' },
    text: 'Open TCP port 8009 between its nodes before the update',
  },
  {
    name: 'no-backup',
    since: { postgresql: '1.3.0' },
    without: 'backupRepository',
    text: 'It has no "backupRepository", so the update can\'t back it up. To have a copy, export a dump first',
  },
  {
    name: 'local-backups',
    since: { postgresql: '1.4.0' },
    without: 'backupRepository',
    text: 'Unless "offSite" covers it, it now keeps daily backups in /var/backups on its own hosts. To do without, set "backupEvery: never"',
  },
  {
    name: 'realm-defaults',
    since: { keycloak: '1.4.0' },
    text: 'All its realms then resist guessing, which refuses logins of one user that overlap. To do without, set "bruteForceProtected: false" in the definition. What you remove from a definition later is reset, and a client is disabled',
  },
  {
    name: 'writable-directory',
    since: { keycloak: '1.4.0' },
    with: ['directory'],
    text: 'Keycloak then changes passwords and people in its directory. To keep that read-only, set "writable: false" there',
  },
  {
    name: 'one-password',
    since: { openldap: '1.4.0' },
    without: 'passwordPolicy',
    text: 'It then refuses disabled users, and a second "userPassword" for an entry',
  },
  {
    name: 'community-edition',
    since: { krakend: '1.8.0' },
    text: 'It then needs KrakenD 2.13, and refuses settings that only KrakenD Enterprise has. Remove those in the same change',
  },
  {
    name: 'login-download',
    since: { 'oauth2-proxy': '1.1.0' },
    without: 'url',
    text: 'The update downloads the program from GitHub. If the nodes can\'t reach that, set "url" to a mirror',
  },
  {
    name: 'stop-signal',
    since: { app: '1.1.0' },
    text: 'After the update, only the main process gets the stop signal. If all must get it, set "signalAll: true"',
  },
  {
    name: 'health-host',
    since: { app: '1.1.0', container: '1.2.0' },
    with: ['healthPath'],
    text: 'After the update, health checks send the load balancer\'s host name. If they need another, set "healthHost"',
  },
  {
    name: 'body-size',
    since: { haproxy: '1.7.0' },
    with: ['tls', 'tlsCertificate'],
    without: 'maxBodySize',
    text: 'After the update, uploads over 1 MiB also get a 413 over HTTP/2. If clients send such, raise "maxBodySize"',
  },
  {
    name: 'package-services',
    since: { app: '1.2.0' },
    with: ['packages'],
    text: 'After the update, services that its packages bring, such as memcached, are disabled on new nodes. If it needs them, set "packageServices: true"',
  },
  {
    name: 'php-sessions',
    since: { app: '1.3.0' },
    with: ['phpRoot'],
    text: 'After the update, load balancers keep each visitor on one of its nodes, with a cookie. If its sessions are in a database or in Redis, you can then set "phpSessions: shared"',
  },
  {
    name: 'local-backups',
    since: { app: '1.3.0', container: '1.4.0' },
    with: ['dataPaths', 'writablePaths', 'volumes'],
    text: 'The update installs restic and Python 3.10 or newer, and backs up its files daily in /var/backups, unless "offSite" does. For offline nodes, first run "shoal package fetch restic python3". To do without, update with "localBackups: false" or "localData: cache", and the new version in "blueprint", in one change',
  },
  {
    name: 'chunked-body-size',
    since: { haproxy: '1.8.0' },
    with: ['service', 'sites'],
    text: 'After the update, "maxBodySize" (1 MiB by default) also limits uploads without Content-Length, such as "git push". If clients send larger ones, raise it',
  },
  {
    name: 'split-cookie',
    since: { haproxy: '1.8.0', 'nginx-lb': '1.8.0' },
    with: ['split'],
    text: 'After the update, a split keeps each visitor on one backend, with a cookie. To do without, set "splitBy: request"',
  },
  {
    name: 'health-path',
    since: { haproxy: '1.8.0', 'nginx-lb': '1.8.0' },
    without: 'healthPath',
    text: 'After the update, /healthz goes to your sites, and the load balancer answers /.shoal/health. If an outer load balancer or a monitor checks /healthz, first set "healthPath: /healthz", or move that check to "readyPath". keepalived and dns-failover need no change',
  },
  {
    name: 'dns-probe',
    since: { haproxy: '1.8.0', 'nginx-lb': '1.8.0' },
    with: ['healthPath'],
    text: 'After the update, the load balancer answers the probes of dns-failover for /healthz, whatever its "healthPath" is. If they should reach a site, set "probePath: /healthz?site" in dns-failover',
  },
  {
    name: 'gateway-health-path',
    since: { nginx: '1.8.0' },
    with: ['upstreams', 'memberPort'],
    text: 'After the update, /healthz goes to the upstreams, and nginx answers /.shoal/health. If a load balancer or a monitor checks /healthz and the upstreams lack that path, update with "blueprint: nginx@1.8.0" and "healthPath: /healthz" in one change',
  },
  {
    name: 'user-headers',
    since: { haproxy: '1.8.0', 'nginx-lb': '1.8.0', nginx: '1.8.0' },
    with: ['trustedProxies'],
    text: 'After the update, X-Forwarded-User of trusted proxies is removed. If they log users in, update with "trustUserHeaders: true" and the new version in "blueprint" in one change',
  },
  {
    name: 'dotfiles',
    since: { nginx: '1.8.0' },
    with: ['root', 'upload'],
    text: 'After the update, /cluster.yaml and names that begin with a dot get a 404, except .well-known. To serve one, first add "location ^~ /.NAME/ { }" to "extraConfig"',
  },
  {
    name: 'admin-networks',
    since: { keycloak: '1.4.0' },
    text: 'After the update, the admin console, the admin API and the realm master only answer private addresses and the nodes. The update names the addresses of recent admins, and asks. To admit others, update with "adminNetworks" and "blueprint: keycloak@1.4.0" in one change',
  },
  {
    name: 'email-domains',
    since: { 'oauth2-proxy': '1.3.0' },
    with: ['emailDomains'],
    text: 'If its provider omits email_verified and lets users choose their address, "emailDomains" keeps nobody out. Then require "groups" in each rule login',
  },
];
