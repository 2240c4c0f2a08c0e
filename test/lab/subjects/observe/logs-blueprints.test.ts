import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { assertLogsKept, files, type HostLog, journal } from '../../cluster/kept-logs.js';
import { makeKrakendPackages, offerKrakend } from '../../cluster/krakend.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { ensureRepositoryLayer } from '../../machine/repository-layer.js';
import { buildImage } from '../containers/containers-images.js';
import { ensureContainersLayers } from '../containers/containers-layer.js';
import { startRegistry } from '../containers/containers-registry.js';
import { ensureDirectoryLayers } from '../directory/directory-lab.js';
import { ensureProtectionLayers } from '../protection/protection-layer.js';

// The logs of the built-in blueprints. Keycloak's are tested in alone/identity-keycloak.test.ts.

const protection = (await ensureProtectionLayers()).installed;
const layers = {
  edge: protection,
  gateway: protection,
  store: (await ensureDirectoryLayers()).installed,
  db: await ensurePostgresqlLayers(),
  box: (await ensureContainersLayers()).installed,
};
const binds = {
  ...makeKrakendPackages().binds,
  '/mnt/logrotate': `${await ensureRepositoryLayer('logrotate', ['logrotate'])}/opt/debs`,
};
const cluster = await createCluster({ nodes: Object.keys(layers), layers, binds, containers: true });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const slowly = { timeoutMs: 180_000, intervalMs: 1000 };

const spec = (registry: { address: string; username: string; ca: string }): string => `
cluster: shoal
rollout: { strategy: all-at-once, nodeDeadline: 10m, gate: { observe: 0s } }
create:
  secrets: [ldap, cache]
  certificates: { inner: { hosts: [openldap.internal, redis.internal, files.internal, postgresql.internal] } }
services:
  web: { blueprint: nginx, nodes: [edge], params: { listenPort: 8080, body: ok } }
  haproxy: { blueprint: haproxy, nodes: [edge], needs: [web], params: { service: web, maxConnections: 400 } }
  address:
    blueprint: keepalived
    nodes: [edge]
    needs: [haproxy]
    params: { service: haproxy, addresses: [${lab.host('edge').address.replace(/\d+$/, '200')}] }
  dns:
    blueprint: dns-failover
    nodes: [edge]
    needs: [haproxy]
    params: { service: haproxy, names: [www.shop.test], servers: [127.0.0.1], zone: shop.test, keyName: key, secret: { secret: tsig } }
  guard: { blueprint: blocklist, nodes: [edge], params: { crowdsec: false } }
  lb: { blueprint: nginx-lb, nodes: [gateway], needs: [web], params: { service: web } }
  krakend:
    blueprint: krakend
    nodes: [gateway]
    params:
      hosts: ["http://127.0.0.1"]
      endpoints: [{ path: /, outputEncoding: no-op, backends: [{ urlPattern: / }] }]
  ldap:
    blueprint: openldap
    nodes: [store]
    params: { certificate: { certificate: inner }, suffix: "dc=example,dc=org", adminPassword: { secret: ldap } }
  cache: { blueprint: redis, nodes: [store], params: { certificate: { certificate: inner }, password: { secret: cache } } }
  cache-client: { blueprint: redis-client, nodes: [db], params: { service: cache, certificate: { certificate: inner } } }
  shared:
    blueprint: files
    nodes: [store]
    params: { certificate: { certificate: inner }, folders: { uploads: { path: /srv/uploads, shared: true } } }
  db: { blueprint: postgresql, nodes: [db], params: { certificate: { certificate: inner } } }
  app:
    blueprint: container
    nodes: [box]
    params:
      image: ${registry.address}/web:1
      port: 8080
      registry: { username: ${registry.username}, password: { secret: registry }, ca: ${JSON.stringify(registry.ca)} }
`;

/** Node, service and source; the unit that writes it; and how to print it, if it isn't that unit's journal. */
const sources: readonly (readonly [string, string, string, string, string?])[] = [
  ['edge', 'web', 'access', 'nginx', files('/var/log/nginx/access.log')],
  ['edge', 'haproxy', 'access', 'haproxy', files('/var/log/haproxy/access.log')],
  ['edge', 'haproxy', 'error', 'haproxy'],
  ['edge', 'address', 'keepalived', 'keepalived-address'],
  ['edge', 'dns', 'failover', 'dns-failover-dns'],
  ['edge', 'guard', 'blocklist', 'blocklist-guard'],
  ['gateway', 'lb', 'access', 'nginx', files('/var/log/nginx/access.log')],
  ['gateway', 'krakend', 'access', 'krakend'],
  ['store', 'ldap', 'slapd', 'openldap-ldap'],
  ['store', 'cache', 'redis', 'redis-cache-server'],
  ['store', 'cache', 'sentinel', 'redis-cache-sentinel'],
  ['store', 'shared', 'syncthing', 'files-shared'],
  ['db', 'cache-client', 'tunnel', 'redis-client-cache-client'],
  ['db', 'db', 'postgresql', 'postgresql-db', files('/var/log/postgresql/db_')],
  ['db', 'db', 'patroni', 'postgresql-db'],
  ['box', 'app', 'stdout', 'shoal-container-app', 'journalctl -aqo cat PRIORITY=6 -t shoal-container-app'],
];
const logs = sources.map(
  ([node, service, source, unit, print = journal(unit)]): HostLog => ({
    host: lab.host(node),
    service,
    source,
    print,
  }),
);
const unitsOn = (node: string): string[] => [
  ...new Set(sources.flatMap(([name, , , unit]) => (name === node ? unit : []))),
];
const onAllNodes = (command: (node: string) => string) =>
  Promise.all(cluster.nodes.map((node) => node.exec(command(node.name), slowly)));

let marks = 0;
/** Waits until all services run, and makes those write a line that only log requests. */
async function useAll(): Promise<void> {
  const until = (node: string, command: string) =>
    lab.waitFor(() => lab.host(node).exec(command), { what: `${command} on ${node}`, ...slowly });
  for (const [node, , , unit] of sources) await until(node, `systemctl is-active ${unit}`);
  for (const [node, port] of Object.entries({ edge: 80, gateway: 8080, box: 8080 })) {
    const url = `http://${lab.host(node).address}:${port}/?mark=${marks++}`;
    await lab.waitFor(() => lab.fetch(url), { what: url, ...slowly });
  }
  await until('db', `runuser -u postgres -- psql -c 'select mark${marks}' 2>&1 | grep 'does not exist'`);
}

t.test('all blueprints run', { bail: true }, async (t) => {
  const registry = await startRegistry(lab.host('box'));
  await registry.push(await buildImage({ version: '1' }), 'web:1');
  await cluster.shoal(['secret', 'set', 'registry'], { input: registry.password });
  await cluster.shoal(['secret', 'set', 'tsig'], { input: btoa('nobody checks this key') });
  await offerKrakend(lab.host('gateway'));
  await onAllNodes(() => 'dpkg -i /mnt/logrotate/*.deb');
  const { code, stdout, stderr } = await cluster.apply(spec(registry), 'all', {
    check: false,
    timeoutMs: 600_000,
  });
  t.equal(code, 0, code === 0 ? 'applied' : stdout + stderr);
  await useAll();
});

t.test('no line is lost or stored twice through two rotations and a restart', (t) =>
  assertLogsKept(t, cluster, logs, async () => {
    for (let round = 0; round < 2; round += 1) {
      await onAllNodes(() => 'logrotate --force /etc/logrotate.conf && journalctl --rotate');
      await useAll();
      for (const node of ['edge', 'gateway']) {
        const isReopened = () => lab.host(node).exec('test -s /var/log/nginx/access.log');
        await lab.waitFor(isReopened, { what: `nginx on ${node} to write to its new log` });
      }
      // A file that is empty at each look of the agent shows no sign of a rotation.
      const mark = ['logs', '--source', 'postgresql', '--grep', `mark${marks}`];
      await lab.waitFor(async () => (await cluster.shoal(mark)).stdout.includes('ERROR'), { what: 'a line' });
    }
    await onAllNodes((node) => `systemctl restart ${unitsOn(node).join(' ')}`);
    await useAll();
  }),
);

t.test('nor through a power cut', (t) =>
  assertLogsKept(t, cluster, logs, async () => {
    // This agent finds the next lines only in the journal of the boot before.
    await lab.host('box').exec('systemctl stop shoal-agent');
    await useAll();
    await Promise.all(cluster.nodes.map((node) => node.powerCut()));
    await Promise.all(cluster.nodes.map((node) => node.boot()));
    await useAll();
  }),
);
