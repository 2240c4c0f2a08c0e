import type { FirewallView, StatusView } from '@shoal/common';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';
import { buildImage } from '../containers/containers-images.js';
import { ensureStoresLayers } from './firewall-layer.js';
import { addIPv6, type Prober, reachedBy, type Target, targetsOn } from './port-scan.js';

// Seven services on three nodes, without any safety setting. Everyone tries every port that the hosts have.

t.setTimeout(1_800_000);
const layer = await ensureStoresLayers();
const image = await buildImage({ version: '1' });
const names = ['n1', 'n2', 'n3'];
const layers = Object.fromEntries(names.map((name) => [name, layer]));
const cluster = await createCluster({
  nodes: names,
  spares: ['outside'],
  layers,
  containers: true,
  isStranger: true,
});
const { lab, controller, nodes } = cluster;
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const [n1, n2, n3, outside] = [...names, 'outside'].map((name) => lab.host(name)) as [Host, Host, Host, Host];
const until = (what: string, holds: () => Promise<boolean>) =>
  lab.waitFor(holds, { what, timeoutMs: 240_000, intervalMs: 1000 });

/** It passes each request on to `NEXT`, if it has one. Its second port is in no spec. */
const program = `http.createServer(async (_, out) => {
  const next = process.env.NEXT && (await fetch('http://' + process.env.NEXT).catch(() => ({ status: 502 })));
  await next?.text?.();
  out.writeHead(next?.status ?? 200).end();
}).listen(process.env.PORT);
if (process.env.PORT === '8080') http.createServer().listen(9100)`;
const app = (on: string[], port: number, environment: object = {}) => ({
  ...{ blueprint: 'app', nodes: on },
  params: {
    package: 'base-files',
    command: ['/usr/lib/shoal/node', '-e', program],
    port,
    healthPath: '/',
    environment,
  },
});
const call = (address: string) => ({ address, via: 'proxy' });
const balancer = (on: string[]) => ({
  ...{ blueprint: 'haproxy', nodes: on },
  params: {
    service: 'shop',
    backends: { blog: { service: 'blog', port: 8083 } },
    sites: [{ hosts: ['blog.test'], backend: 'blog' }],
  },
});
const services: Record<string, object> = {
  db: {
    blueprint: 'postgresql',
    nodes: names,
    params: { certificate: { certificate: 'db' }, databases: { shop: { password: { secret: 'db' } } } },
  },
  cache: {
    blueprint: 'redis',
    nodes: names,
    params: { certificate: { certificate: 'cache' }, password: { secret: 'cache' } },
  },
  shop: app(['n1', 'n2'], 8080, {
    NEXT: call('api'),
    DATABASE: call('db'),
    CACHE: 'redis://127.0.0.1:16379/0',
  }),
  api: {
    blueprint: 'container',
    nodes: ['n2', 'n3'],
    params: { image: image.name, network: 'host', port: 8082, environment: { PORT: '8082' } },
  },
  blog: {
    blueprint: 'container',
    nodes: ['n2'],
    params: {
      image: image.name,
      network: 'bridge',
      port: 8083,
      containerPort: 8080,
      environment: { WIKI: { host: 'db' } },
    },
  },
  wiki: app(['n2'], 8084),
  edge: balancer(['n1']),
};
const certificates = { db: { hosts: ['postgresql.internal'] }, cache: { hosts: ['redis.internal'] } };
const specOf = (more: object = {}) =>
  JSON.stringify({
    cluster: 'shoal',
    rollout: { gate: { observe: '2s' } },
    create: { secrets: ['db', 'cache'], certificates },
    services: { ...services, ...more },
  });
const apply = (more?: object, check = true) =>
  cluster.apply(specOf(more), 'a test', { timeoutMs: 900_000, check });

const asUser = (user: string) => ['setpriv', `--reuid=${user}`, 'bash'];
const inContainer = (name: string) => ['podman', 'exec', `shoal-${name}`, '/bin/sh'];
const probers: Prober[] = (
  [
    ['db', nodes, asUser('postgres')],
    ['cache', nodes, asUser('redis')],
    ['shop', [n1, n2], asUser('app-shop')],
    ['api', [n2, n3], inContainer('api')],
    ['blog', [n2], inContainer('blog')],
    ['wiki', [n2], asUser('app-wiki')],
    ['edge', [n1], asUser('haproxy')],
    ['stranger', [outside], ['bash']],
  ] as const
).flatMap(([name, hosts, shell]) => hosts.map((host) => ({ name, host, shell })));

const linked: Record<string, string[]> = {
  ...{ db: ['db'], cache: ['cache'], api: ['api'], blog: ['db'], wiki: [], stranger: [] },
  shop: ['api', 'cache', 'db', 'shop', "shop's proxy"],
  edge: ['blog', 'edge', 'shop'],
};

function ownerOf(unit: string): string {
  if (unit.startsWith('shoal-proxy-') || unit === 'init.scope') return "shop's proxy";
  if (unit === 'haproxy.service') return 'edge';
  return unit === 'shoal-agent.service'
    ? ''
    : (Object.keys(services).find((name) => new RegExp(`-${name}[-.]`).test(unit)) ?? unit);
}

const isPublic = ({ owner, port }: Target): boolean => owner === '' || port === 80 || port === 8084;

async function scan(t: Test): Promise<void> {
  const targets = (await Promise.all(nodes.map((node) => targetsOn(node, ownerOf)))).flat();
  t.ok(
    targets.some(({ port }) => port === 9100) && targets.some(({ address }) => address.startsWith('fd00')),
  );
  t.comment(`${targets.length} addresses and ports`);
  for (const prober of probers) {
    // A container on the bridge has a loopback of its own, and podman doesn't lead it back to its published port.
    const isApart = ({ owner, address }: Target) => owner === 'blog' || /^(127\.|::1$)/.test(address);
    const reached = await reachedBy(
      prober,
      prober.name === 'blog' ? targets.filter((one) => !isApart(one)) : targets,
    );
    const closed = reached.filter((one) => !isPublic(one));
    const who = `${prober.name} on ${prober.host.name}`;
    const wanted = linked[prober.name] ?? [];
    const unwanted = closed.filter(({ owner }) => !wanted.includes(owner));
    t.same(
      unwanted.map(({ owner, address, port }) => `${owner} ${address} ${port}`),
      [],
      `${who} reaches nothing else`,
    );
    const instances = (some: Target[]) =>
      [...new Set(some.map(({ owner, host }) => `${owner} on ${host.name}`))].sort();
    const declared = targets.filter(
      (one) =>
        wanted.includes(one.owner) &&
        !isPublic(one) &&
        (one.host === prober.host || !one.address.startsWith('127.')),
    );
    t.same(instances(closed), instances(declared), `${who} reaches each instance of its links`);
    t.same(
      closed.filter(({ owner, port }) => owner !== prober.name && [2479, 2480, 8008, 8380].includes(port)),
      [],
      "nor another's peer ports",
    );
    t.same(
      [80, 8084].filter((port) => !reached.some((one) => one.port === port)),
      [],
      'the ways in are public',
    );
  }
  const own = targets.filter(({ host, address }) => host === n2 && !address.startsWith('fd00'));
  t.equal(
    (await reachedBy({ name: 'root', host: n2, shell: ['bash'] }, own)).length,
    own.length,
    'root keeps its access',
  );
  t.equal(
    (await reachedBy({ name: 'a person', host: n2, shell: asUser('nobody') }, own)).length,
    own.length,
    'so do people',
  );
}

const statusAt = async (url: string, host = 'shop.test') =>
  (await lab.fetch(url, { headers: { host } }).catch(() => undefined))?.status;

await t.test('the plan names the public ports, and the services work', { bail: true }, async (t) => {
  await controller.copyIn(image.file, '/root/image.tar');
  await cluster.shoal(['image', 'add', '/root/image.tar'], { timeoutMs: 180_000 });
  const { stderr } = await apply();
  t.same(stderr.match(/^Ports? .*/gm), [
    'Port 80 of edge will be public.',
    'Port 8084 of wiki will be public.',
  ]);
  t.equal(await statusAt(`http://${n1.address}/`), 200);
  t.equal(await statusAt(`http://${n1.address}/`, 'blog.test'), 200);
  const view = await cluster.ask<FirewallView>('firewall');
  t.comment((await cluster.shoal(['firewall'])).stdout);
  t.same(
    [view.problems, view.services.flatMap(({ visitors }) => visitors)],
    [[], []],
    'nothing of its own was refused',
  );
  const hasPort = ({ closedPorts }: FirewallView['services'][number]) => closedPorts.includes(9100);
  await until('the undeclared port', async () =>
    (await cluster.ask<FirewallView>('firewall')).services.some(hasPort),
  );
  for (const host of lab.hosts) await addIPv6(host);
});

await t.test('each service reaches its links, and nothing else', scan);

await t.test('the status says who was refused, and which line admits them', async (t) => {
  t.comment((await cluster.shoal(['firewall', 'show', 'api'])).stdout);
  await cluster.shoal(['firewall']);
  const isReported = async () =>
    /api has refused/.test((await cluster.shoal(['status'], { check: false })).stdout);
  await until('the notices', isReported);
  t.comment((await cluster.shoal(['status'], { check: false })).stdout);
  const { services: [api] = [] } = await cluster.ask<FirewallView>('firewall', 'show', 'api');
  const remedyOf = (client: string) => api?.visitors.find((one) => one.client === client)?.remedy;
  t.equal(remedyOf('wiki on n2'), 'in services.wiki, add to needs: [api]');
  t.equal(remedyOf(outside.address), `in services.api, add to reachableFrom: [${outside.address}]`);
  await apply({
    api: { ...services['api'], reachableFrom: [outside.address] },
    wiki: { ...services['wiki'], needs: ['api'] },
  });
  const target = [{ host: n3, owner: 'api', address: n3.address, port: 8082 }];
  for (const prober of probers.filter(({ name }) => ['wiki', 'stranger'].includes(name)))
    t.equal((await reachedBy(prober, target)).length, 1, `the line admits ${prober.name}`);
  await controller.write('/root/closed.yaml', specOf());
  const refused = await cluster.shoal(['apply', '/root/closed.yaml'], { check: false });
  t.match(
    refused.stderr,
    `It locks out clients that have lately connected to api: ${outside.address} (port 8082)`,
  );
  await apply();
  for (const prober of probers.filter(({ name }) => ['wiki', 'stranger'].includes(name)))
    t.same(await reachedBy(prober, target), [], `${prober.name} is refused when the command has ended`);
});

await t.test('a release that fails because it was refused says so', async (t) => {
  await cluster.shoal(['secret', 'set', 'next'], { input: `${n3.address}:8082` });
  const report = app(['n1'], 8085, { NEXT: { secret: 'next' } });
  const { code, stderr } = await apply(
    { report: { ...report, params: { ...report.params, startTimeout: '10s' } } },
    false,
  );
  t.comment(stderr.slice(-900));
  t.equal(code, 7);
  t.match(
    stderr,
    'The firewall refused report at port 8082 of api. To admit it: in services.report, add to needs: [api]',
  );
});

await t.test(
  'no request fails while a caller is added, moved and removed, and a balancer is replaced',
  async (t) => {
    const failuresAt = async (targets: string[], more: object) => {
      const load = startLabLoad(lab, {
        targets,
        requestsPerSecond: 30,
        timeoutMs: 60_000,
        mix: [{ host: 'shop.test', path: '/' }],
      });
      await apply(more).finally(() => load.stop());
      const report = await load.stop();
      t.comment(describeLoad(report));
      return report.standardFailures;
    };
    const began = Date.now();
    const [edge, front] = [`http://${n1.address}`, `http://${n3.address}`];
    const relay = (on: string[]) => app(on, 8086, { NEXT: call('shop') });
    const toRelay = { blueprint: 'haproxy', nodes: ['n3'], params: { service: 'relay' } };
    t.equal(await failuresAt([edge], { relay: relay(['n3']), front: toRelay }), 0, 'added');
    t.equal(await failuresAt([edge, front], { relay: relay(['n2']), front: toRelay }), 0, 'moved');
    t.equal(await failuresAt([edge, front], { front: balancer(['n3']) }), 0, 'removed');
    t.equal(
      await failuresAt([front], { front: balancer(['n3']), edge: undefined, second: balancer(['n2']) }),
      0,
      'replaced',
    );
    t.equal(await statusAt(`http://${n2.address}/`), 200);
    const { services: views } = await cluster.ask<FirewallView>('firewall');
    t.same(
      views.flatMap(({ visitors }) => visitors).filter(({ lastAt }) => lastAt > began),
      [],
      'nobody was refused meanwhile',
    );
    await apply();
  },
);

await t.test('the same holds after a failover, and after a reboot without the controller', async (t) => {
  const isPrimary = async (host: Host) =>
    (await host.exec(`curl -sf http://${host.address}:8009/primary`, { check: false })).code === 0;
  const primaryAmong = async (hosts: readonly Host[]) =>
    (await Promise.all(hosts.map(async (host) => ((await isPrimary(host)) ? host : [])))).flat()[0];
  const old = await lab.waitFor(() => primaryAmong(nodes), { what: 'the primary' });
  await controller.exec('systemctl stop shoal-controller');
  await old.powerCut();
  await until(
    'a new primary',
    async () => (await primaryAmong(nodes.filter((node) => node !== old))) !== undefined,
  );
  const restart = async (host: Host) => {
    // The network namespace outlives a power cut, but a real host's rules don't.
    await lab.fabric.exec(['nsenter', `--net=/run/netns/${host.namespace}`, 'nft', 'flush', 'ruleset']);
    await host.boot();
  };
  await restart(old);
  if (old !== n2) await n2.powerCut().then(() => restart(n2));
  await until('all services', async () => {
    const targets = (await Promise.all(nodes.map((node) => targetsOn(node, ownerOf)))).flat();
    const count = (port: number) =>
      new Set(targets.filter((one) => one.port === port).map(({ host }) => host)).size;
    return (
      count(5432) === 3 &&
      count(8082) === 2 &&
      count(8083) === 1 &&
      (await statusAt(`http://${n1.address}/`)) === 200
    );
  });
  await scan(t);
  await controller.exec('systemctl start shoal-controller');
  await until(
    'all nodes',
    async () => (await cluster.ask<StatusView>('status')).nodes['offline'] === undefined,
  );
});
