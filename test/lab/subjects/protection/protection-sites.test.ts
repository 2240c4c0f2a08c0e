import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';
import { ensureProtectionLayers } from './protection-layer.js';

// Two sites with a load balancer each, and the controller in the east. BIND is the authoritative server, and clients
// ask unbound.

const name = 'www.shop.test';
const ttlSeconds = 10;
const key = randomBytes(32).toString('base64');
const command = 'dns-failover-dns';

let cluster: Cluster;
let east: Host;
let west: Host;
let outside: Host;

const spec = `
cluster: shoal
network: { encryption: external }
rollout: { gate: { observe: 0s } }
services:
  web:
    blueprint: nginx
    nodes: [east1, west1]
    params: { listenPort: 8080, body: served }
  edge:
    blueprint: haproxy
    nodes: [east1, west1]
    needs: [web]
    params: { service: web, backendPort: 8080 }
  dns:
    blueprint: dns-failover
    nodes: [east1, west1]
    needs: [edge]
    params:
      service: edge
      names: [${name}]
      ttl: ${ttlSeconds}s
      recoverAfter: 8s
      servers: [SERVER]
      zone: shop.test
      keyName: failover
      secret: { secret: tsig }
`;

t.before(async () => {
  const { installed } = await ensureProtectionLayers();
  const layers = { east1: installed, west1: installed, outside: installed };
  cluster = await createCluster({ nodes: ['east1', 'west1'], spares: ['outside'], layers });
  [east, west, outside] = ['east1', 'west1', 'outside'].map(cluster.lab.host) as [Host, Host, Host];
  await Promise.all([moveTo(east, 'east'), moveTo(west, 'west'), startDns()]);
  await cluster.shoal(['secret', 'set', 'tsig'], { input: key });
  await apply('two sites');
});

t.teardown(async () => {
  if (!t.passing() && cluster !== undefined) {
    for (const host of [east, west].filter((one) => one.running)) t.comment(await log(host));
    t.comment(await cluster.journals());
  }
  await cluster?.destroy();
});

function apply(reason: string, check = true): ReturnType<Cluster['apply']> {
  return cluster.apply(spec.replace('SERVER', outside.address), reason, { check });
}

async function moveTo(host: Host, site: string): Promise<void> {
  await host.exec(`echo 'node: { site: ${site} }' >> /etc/shoal/agent.yaml; systemctl restart shoal-agent`);
  await until(`${host.name} in its site`, async () => {
    const { site: found, connected } = await cluster.node(host);
    return found === site && connected;
  });
}

function bindConfig(keyName: string): string {
  return `
options { directory "/var/cache/bind"; listen-on { ${outside.address}; }; listen-on-v6 { none; };
  recursion no; dnssec-validation no; notify no; };
controls { };
key ${keyName} { algorithm hmac-sha256; secret "${key}"; };
zone "shop.test" { type primary; file "shop.test"; update-policy {
  grant ${keyName} name ${name} A AAAA; grant ${keyName} name _shoal-failover.${name} TXT; }; };
`;
}

async function startDns(): Promise<void> {
  await outside.write('/etc/bind/named.conf', bindConfig('failover'));
  const zone = `$TTL 3600\n@ SOA ns admin 1 60 60 600 5\n@ NS ns\nns A ${outside.address}\nwww MX 10 ns\n`;
  await outside.write('/var/cache/bind/shop.test', zone);
  await outside.write(
    '/etc/unbound/unbound.conf',
    `
server:
  interface: 127.0.0.1
  module-config: iterator
  local-zone: "test." nodefault
stub-zone:
  name: shop.test
  stub-addr: ${outside.address}
stub-zone:
  name: "."
  stub-addr: ${outside.address}
`,
  );
  await outside.exec('systemctl start named; unbound');
  await outside.copyIn(
    join(import.meta.dirname, '../../../../lab/subjects/protection/protection-sites-client.py'),
    '/root/client.py',
  );
}

function until<T>(what: string, condition: () => Promise<T>): Promise<NonNullable<T>> {
  return cluster.lab.waitFor(condition, { what, timeoutMs: 120_000, intervalMs: 300 });
}

async function lookUp(type: string, owner = name, server = outside.address): Promise<string> {
  const { stdout } = await outside.exec(['dig', '+short', `@${server}`, owner, type]);
  return stdout.trim().split('\n').sort().join(' ');
}

async function untilPublished(hosts: readonly Host[], server = outside.address): Promise<void> {
  const addresses = hosts.map(({ address }) => address).sort();
  await until(
    `${addresses} at ${server}`,
    async () => (await lookUp('A', name, server)) === addresses.join(' '),
  );
}

async function log(host: Host): Promise<string> {
  return (await host.exec(`journalctl -u ${command} -o cat --no-pager`)).stdout;
}

async function logs(): Promise<string> {
  return `${await log(east)}${await log(west)}`;
}

async function status(host: Host): Promise<string> {
  return (await host.exec([command, 'status'], { check: false })).stdout;
}

interface Attempt {
  /** When it started, in ms. */
  readonly at: number;
  readonly address: string;
  readonly served: boolean;
}

/** Starts clients, and returns a function that stops them after 60 more requests. */
async function startClients(): Promise<() => Promise<Attempt[]>> {
  await untilPublished([east, west], '127.0.0.1');
  await outside.exec(`: > /root/attempts; systemd-run --collect -u clients python3 /root/client.py ${name}`);
  const read = async (): Promise<Attempt[]> =>
    (await outside.read('/root/attempts'))
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as Attempt);
  await until('both sites to serve', async () => new Set((await read()).map((one) => one.address)).size > 1);
  return async () => {
    const { length } = await read();
    await until('more requests', async () => (await read()).length > length + 60);
    await outside.exec('systemctl stop clients');
    return await read();
  };
}

function seconds(from: number, to = Date.now()): string {
  return `${((to - from) / 1000).toFixed(1)} s`;
}

t.test('both sites are published, and a change by hand is repaired', async (t) => {
  await untilPublished([east, west]);
  const input = `server ${outside.address}
key hmac-sha256:failover ${key}
update delete ${name} A ${east.address}
update add ${name} 3600 A ${cluster.controller.address}
send
`;
  await outside.exec(['nsupdate'], { input });
  await untilPublished([east, west]);
  t.match(await logs(), `removed: ${cluster.controller.address} belongs to no site`);
  t.equal(await lookUp('MX'), '10 ns.shop.test.', 'other types of records stay');
  const report = await cluster.shoal(['service', 'report', 'dns']);
  t.comment(report.stdout);
  t.match(report.stdout, new RegExp(`west1 +east +${east.address} +healthy`));
});

t.test('a drained site can be stopped after the time to live', async (t) => {
  const stop = await startClients();
  const began = Date.now();
  await cluster.shoal(['node', 'drain', 'east1', '--service', 'edge']);
  await west.exec([command, 'wait', 'east', '--timeout', '100'], { timeoutMs: 120_000 });
  const took = seconds(began);
  await east.exec('systemctl stop haproxy');
  const attempts = await stop();
  const failed = attempts.filter(({ served }) => !served).length;
  t.comment(`drain: the site was unused after ${took}; ${failed} of ${attempts.length} requests failed`);
  t.equal(failed, 0);
  t.match(await logs(), `removed: ${east.address} of site east is drained`);
  await east.exec('systemctl start haproxy');
  await cluster.shoal(['node', 'undrain', 'east1', '--service', 'edge']);
  await untilPublished([east, west]);
});

t.test("sites that can't reach each other both stay published", async (t) => {
  const changes = async (): Promise<number> => (await logs()).split(`Set ${name}`).length;
  const before = await changes();
  await cluster.lab.cut(east, west);
  await cluster.lab.cut(cluster.controller, west);
  const began = Date.now();
  for (const host of [east, west]) {
    await until('the dispute', async () => (await status(host)).includes('another node finds it healthy'));
  }
  const serial = async (): Promise<number> => Number((await lookUp('SOA', 'shop.test')).split(' ')[2]);
  const first = await serial();
  await until('both to repeat their doubts', async () => (await serial()) >= first + 4);
  t.comment(`partition: ${(await changes()) - before} changes of the A records in ${seconds(began)}`);
  t.equal(await changes(), before);
  await cluster.lab.heal();
  for (const host of [east, west]) {
    await until('both to be healthy', async () => (await status(host)).match(/ healthy +no/g)?.length === 2);
  }
});

t.test('the site with the controller loses power, and returns', async (t) => {
  const stop = await startClients();
  const cutAt = Date.now();
  await Promise.all([east.powerCut(), cluster.controller.powerCut()]);
  await untilPublished([west]);
  const changed = seconds(cutAt);
  await untilPublished([west], '127.0.0.1');
  const resolvedAt = Date.now();
  const failed = (await stop()).filter(({ served }) => !served);
  const last = Math.max(...failed.map(({ at }) => at));
  t.comment(
    `power cut: the record changed after ${changed}; all of the resolver's clients were served elsewhere after ` +
      `${seconds(cutAt, last)} (time to live: ${ttlSeconds} s)`,
  );
  t.ok(failed.length > 0 && last <= resolvedAt, 'requests failed only until the resolver had the new record');
  t.match(await log(west), `removed: ${east.address} of site east is unreachable (port 80: `);

  const bootAt = Date.now();
  await Promise.all([east.boot(), cluster.controller.boot()]);
  await untilPublished([east, west]);
  t.comment(`return: published again ${seconds(bootAt)} after power on (recoverAfter: 8 s)`);
  t.ok(Date.now() - bootAt > 8_000);
});

t.test('a wrong key fails the rollout; a revoked key and a stopped server are warnings', async (t) => {
  await until(
    'the nodes',
    async () => (await cluster.node(east)).connected && (await cluster.node(west)).connected,
  );
  await cluster.shoal(['secret', 'set', 'tsig'], { input: randomBytes(32).toString('base64') });
  const refused = await apply('a wrong key', false);
  t.not(refused.code, 0);
  t.match(refused.stdout + refused.stderr, 'has a different secret for the key failover (BADSIG)');

  await outside.write('/etc/bind/named.conf', bindConfig('another'));
  await outside.exec('systemctl restart named');
  const warned = "doesn't know the key failover (BADKEY). It was revoked";
  await until('the alert', async () =>
    (await cluster.shoal(['status'], { check: false })).stdout.includes(warned),
  );
  await untilPublished([east, west]);

  await outside.exec('systemctl stop named');
  const health = (): Promise<string> =>
    west
      .exec([
        'python3',
        '-c',
        'import urllib.request as r; print(r.urlopen("http://127.0.0.1:8353/health").read())',
      ])
      .then(({ stdout }) => stdout);
  await until('a healthy service with a warning', async () => (await health()).includes('answer on TCP'));
  t.notMatch(await logs(), key);
  t.notMatch(await logs(), 'Traceback');
});
