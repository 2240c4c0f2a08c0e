import { setTimeout as delay } from 'node:timers/promises';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';
import { sharedBackups } from '../../machine/shared-backups.js';
import { ensureProtectionLayers } from '../protection/protection-layer.js';

// Both load balancers are in the east, before an API that calls a second service. The west only has backups.

t.setTimeout(1_200_000);
const nodes = ['front', 'a', 'b', 'x'];
const { installed } = await ensureProtectionLayers();
const cluster = await createCluster({
  nodes,
  sites: { east: { hosts: ['front', 'a', 'b'] }, west: { hosts: ['x'] } },
  layers: Object.fromEntries(nodes.map((name) => [name, installed])),
  shared: { '/mnt/zone': sharedBackups() },
});
const { lab } = cluster;
const [front, a, b, x] = cluster.nodes as [Host, Host, Host, Host];
t.teardown(async () => {
  const journal =
    'journalctl -u "shoal-*" -u "dns-*" -u haproxy -o short-precise | grep -v " via " | tail -n 60';
  for (const host of t.passing() ? [] : [front, x]) t.comment((await host.exec(journal)).stdout);
  await cluster.destroy();
});

/** It answers with the names of the hosts on the way, and repeats nothing. */
const program = `
const { NEXT, PORT } = process.env;
http.createServer(({ method, url }, response) => {
  if (!NEXT || url === '/healthz') return response.end(os.hostname());
  const fail = (error) => response.headersSent || response.writeHead(500).end(error.code);
  http.request('http://' + NEXT + url, { method }, (next) => {
    next.toArray().then((body) => response.writeHead(next.statusCode).end(os.hostname() + ' ' + body.join('')), fail);
  }).on('error', fail).end();
}).listen(PORT);`;
const application = (port: number, environment: object) => ({
  blueprint: 'app',
  nodes: ['a', 'b', 'x'],
  params: {
    ...{ package: 'base-files', command: ['/usr/lib/shoal/node', '-e', program] },
    ...{ port, healthPath: '/healthz', environment },
  },
});
const api = (VERSION: string) =>
  application(8001, { NEXT: { address: 'stock', via: 'proxy', preferSite: true }, VERSION });
const balancer = (blueprint: string, params: object) => ({
  ...{ blueprint, nodes: ['front'], needs: ['api'] },
  params: { service: 'api', preferSite: true, ...params },
});
const ports = { haproxy: 80, nginx: 81 };
const services: Record<string, object> = {
  stock: application(8002, {}),
  api: api('1'),
  haproxy: balancer('haproxy', {}),
  // Only this timeout ends a request to a lost host.
  nginx: balancer('nginx-lb', { listenPort: ports.nginx, adminPort: 9181, readTimeout: '4s' }),
};

async function apply(changes: Record<string, object>, gate: object = { observe: '0s' }): Promise<string> {
  const network = { encryption: 'external' };
  const spec = { cluster: 'shoal', network, rollout: { gate }, services: Object.assign(services, changes) };
  const { stdout, stderr } = await cluster.apply(JSON.stringify(spec), 'a test', { timeoutMs: 400_000 });
  return stdout + stderr;
}

/** Runs the work under load, of which no request may fail. Returns the lowest share of answers that stayed in the east. */
async function localShare(
  t: Test,
  methods: ('GET' | 'POST')[],
  work: () => Promise<unknown>,
): Promise<number> {
  const loads = Object.values(ports).map((port) =>
    startLabLoad(lab, {
      targets: [`http://${front.address}:${port}`],
      requestsPerSecond: 25,
      mix: methods.map((method) => ({ method, path: '/' })),
      timeoutMs: 25_000,
    }),
  );
  const worked = delay(2000).then(work);
  await worked.catch(() => {});
  const reports = await Promise.all(loads.map((load) => load.stop()));
  await worked;
  const shares = reports.map((report, at) => {
    const answers = Object.entries(report.bodies).map(([hosts, seen]) => [hosts, seen.answers] as const);
    const local = answers.reduce((sum, [hosts, count]) => sum + (hosts.includes('x') ? 0 : count), 0);
    const share = local / report.requests;
    t.comment(`${Object.keys(ports)[at]}: ${(100 * share).toFixed(1)} % local; ${answers.join('; ')}`);
    t.comment(describeLoad(report));
    t.same(report.failures, []);
    return share;
  });
  return Math.min(...shares);
}

const mixed: ('GET' | 'POST')[] = ['GET', 'GET', 'POST'];

t.test('requests and calls stay in their site', { bail: true }, async (t) => {
  await apply({});
  t.ok((await localShare(t, mixed, () => delay(8000))) >= 0.95);
});

// A POST that a dying instance has received can't be repeated, with or without the setting.
t.test('also when a local instance of each service is killed', async (t) => {
  const share = await localShare(t, ['GET'], async () => {
    await a.exec('systemctl kill -s KILL shoal-app-api');
    await b.exec('systemctl kill -s KILL shoal-app-stock');
    await delay(20_000);
  });
  t.ok(share >= 0.95);
});

t.test('or drained, and a backup confirms its drain too', async (t) => {
  const share = await localShare(t, mixed, async () => {
    for (const node of ['a', 'x']) {
      const { stdout } = await cluster.shoal(['node', 'drain', node, '--wait'], { timeoutMs: 120_000 });
      t.match(stdout, 'is drained and gets no requests');
      await cluster.shoal(['node', 'undrain', node]);
    }
    await delay(3000);
  });
  t.ok(share >= 0.95);
});

t.test('a release stays local, and is not verified in the site without clients', async (t) => {
  let output = '';
  t.ok((await localShare(t, mixed, async () => (output = await apply({ api: api('2') }, {})))) >= 0.95);
  t.comment(output);
  t.match(output, /x api: not verified: .*sent it no requests/);
  t.notMatch(output, /[ab] api: not verified|drain is not verified|continuing anyway/);
});

const database = `name: toy-db
version: 1.0.0
kind: other
description: A server that is always the primary
parameters:
  port: { type: integer, default: 8003, description: Its port }
steps:
  - id: unit-file
    type: file
    path: /etc/systemd/system/toy-db.service
    content: |
      [Service]
      ExecStart=python3 -m http.server -d /mnt/zone {{ params.port }}
  - { id: run, type: service }
process: { unit: toy-db.service, command: ["false"] }
health:
  url: &url "http://127.0.0.1:{{ params.port }}/"
  primary: *url
`;
/** Keeps each set of records in a file. */
const hook = `#!/bin/sh
file=/mnt/zone/$2$3
[ "$1" = set ] || { cat "$file" 2> /dev/null || echo '{"ttl": 30, "values": []}'; exit; }
ttl=$4; shift 4
python3 -c 'import json, sys; print(json.dumps({"ttl": int(sys.argv[1]), "values": sys.argv[2:]}))' $ttl "$@" > "$file.$(hostname)"
mv "$file.$(hostname)" "$file"
`;

t.test('DNS leaves out a site that answers, but is cut off from its database', async (t) => {
  await cluster.addBlueprint('toy-db', { 'blueprint.yaml': database });
  for (const host of [front, x]) await host.write('/usr/local/bin/hook', hook, 0o755);
  const params = {
    ...{ service: 'api', names: ['shop.test'], command: '/usr/local/bin/hook', recoverAfter: '5s' },
    ...{ addresses: { east: [a.address], west: [x.address] }, probePort: 8001 },
    database: { address: 'db', via: 'proxy' },
  };
  await apply({
    db: { blueprint: 'toy-db', nodes: ['b'] },
    dns: { blueprint: 'dns-failover', nodes: ['front', 'x'], params },
  });
  const publishes = async (...hosts: Host[]): Promise<void> => {
    const [began, what] = [Date.now(), `the addresses of ${hosts.map(({ name }) => name)}`];
    const published = async () =>
      JSON.parse(await front.read('/mnt/zone/shop.test.A'))
        .values.sort()
        .join();
    const expected = hosts.map(({ address }) => address).sort();
    await lab.waitFor(async () => (await published()) === expected.join(), { what, timeoutMs: 90_000 });
    t.pass(`${what} after ${Math.round((Date.now() - began) / 1000)} s`);
  };
  await publishes(a, x);
  await lab.cut(x, b);
  await publishes(a);
  const { stdout } = await cluster.shoal(['service', 'report', 'dns']);
  t.comment(stdout);
  t.equal(stdout.match(/site west is cut off from the database/g)?.length, 2, 'on both nodes');
  await lab.heal();
  await publishes(a, x);
});

t.test(
  "the west takes over when all local instances are lost, even without the load balancers' agent",
  async (t) => {
    await front.exec('systemctl stop shoal-agent');
    const share = await localShare(t, ['GET'], async () => {
      await Promise.all([a.powerCut(), b.powerCut()]);
      await delay(15_000);
    });
    t.ok(share < 0.5);
  },
);
