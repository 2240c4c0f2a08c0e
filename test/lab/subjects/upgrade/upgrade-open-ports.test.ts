import { type FirewallView, version } from '@shoal/common';
import t from 'tap';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { lastRelease } from '../../cluster/released-packages.js';
import { createReleasedCluster } from './released-cluster.js';

// A cluster of the previous release has open ports, an SQL client outside of it, and a caller that its spec doesn't declare.

t.setTimeout(1_200_000);
const layer = await ensurePostgresqlLayers();
const options = {
  nodes: ['n1', 'n2'],
  spares: ['office'],
  layers: { n1: layer, n2: layer, office: layer },
  isStranger: true,
};
const cluster = await createReleasedCluster(t, lastRelease, options);
const { lab, controller, type } = cluster;
const [n1, n2, office] = [lab.host('n1'), lab.host('n2'), lab.host('office')];
const password = 'only-for-this-test';

const program = `http.createServer(async (_, out) => {
  const next = process.env.NEXT && (await fetch('http://' + process.env.NEXT).catch(() => ({ status: 502 })));
  await next?.text?.();
  out.writeHead(next?.status ?? 200).end();
}).listen(process.env.PORT)`;
const app = (node: string, port: number, environment: object = {}) => ({
  ...{ blueprint: 'app', nodes: [node] },
  params: { package: 'base-files', command: ['/usr/lib/shoal/node', '-e', program], port, environment },
});
const ports = { shop: 8080, blog: 8081, prices: 8082 };
const backends = Object.fromEntries(
  Object.entries(ports).map(([service, port]) => [service, { service, port }]),
);
const services = {
  db: {
    blueprint: 'postgresql',
    nodes: ['n1'],
    params: { certificate: { certificate: 'db' }, databases: { shop: { password: { secret: 'db' } } } },
  },
  shop: { ...app('n1', ports.shop), reachableFrom: 'balancers' },
  prices: app('n1', ports.prices),
  blog: app('n2', ports.blog, { NEXT: { secret: 'prices' } }),
  edge: {
    blueprint: 'haproxy',
    nodes: ['n2'],
    params: {
      backends,
      sites: Object.keys(ports).map((backend) => ({ hosts: [`${backend}.test`], backend })),
    },
  },
};
const specOf = (more: object = {}) =>
  JSON.stringify({
    cluster: 'shoal',
    create: { certificates: { db: { hosts: ['postgresql.internal'] } } },
    services: { ...services, ...more },
  });

const psql = `PGPASSWORD=${password} PGCONNECT_TIMEOUT=20 psql -h ${n1.address} -U shop shop`;
const isOpen = async (address: string, port: number) =>
  (await controller.exec(['bash', '-c', `: > /dev/tcp/${address}/${port}`], { check: false })).code === 0;
const states = async () =>
  Object.fromEntries(
    (await cluster.ask<FirewallView>('firewall')).services.map(({ service, state }) => [service, state]),
  );
const untilStates = (wanted: object) =>
  lab.waitFor(
    async () => Object.entries(await states()).every(([name, state]) => Object(wanted)[name] === state),
    {
      what: JSON.stringify(wanted),
      timeoutMs: 240_000,
      intervalMs: 3000,
    },
  );

await t.test('the previous release runs it with open ports', { bail: true }, async (t) => {
  await cluster.shoal(['secret', 'set', 'db'], { input: password });
  await cluster.shoal(['secret', 'set', 'prices'], { input: `${n1.address}:${ports.prices}` });
  await cluster.apply(specOf(), 'a test', { timeoutMs: 600_000 });
  t.same(await Promise.all([5432, ports.prices, ports.shop].map((port) => isOpen(n1.address, port))), [
    true,
    true,
    false,
  ]);
  // One session for the whole test, as a pool keeps it.
  await office.write(
    '/root/client.sh',
    `while sleep 1; do echo 'select 1;'; done | ${psql} -v ON_ERROR_STOP=1`,
  );
  await office.exec('systemd-run --unit client sh /root/client.sh');
  for (const node of [n1, n2]) {
    await node.write(
      '/etc/systemd/system/shoal-agent.service.d/test.conf',
      '[Service]\nEnvironment=SHOAL_AGENT_FIREWALL_RECORD_FOR=45s\n',
    );
    await node.exec('systemctl daemon-reload');
  }
});

const mix = Object.keys(ports).map((name) => ({ host: `${name}.test`, path: '/' }));
const load = startLabLoad(lab, {
  targets: [`http://${n2.address}`],
  requestsPerSecond: 15,
  mix,
  timeoutMs: 30_000,
});
t.teardown(() => load.stop());

await t.test(
  'after the upgrade, what has only declared clients closes by itself',
  { bail: true },
  async (t) => {
    const pid = await n1.mainPid('shoal-app-shop');
    t.equal((await type(`shoal upgrade /opt/new/shoal*_${version}_*.deb --yes`)).code, 0);
    await type('shoal status');
    t.notOk(await isOpen(n1.address, ports.shop), 'what was closed stays closed');
    t.notMatch((await n1.exec('nft list tables')).stdout, 'shoal_firewall_shop');
    await untilStates({
      db: 'recording',
      prices: 'recording',
      shop: 'closed',
      blog: 'closed',
      edge: 'public',
    });
    t.notOk(await isOpen(n2.address, ports.blog));
    t.equal(await n1.mainPid('shoal-app-shop'), pid);
    await controller.write('/root/cluster.yaml', specOf());
    t.match((await type('shoal plan cluster.yaml')).text, 'No changes');
  },
);

await t.test('the status has the lines that keep the others, and they close with these', async (t) => {
  const { text } = await type('shoal status');
  t.match(text, `in services.db, add to reachableFrom: [${office.address}]`);
  t.match(text, 'in services.blog, add to needs: [prices]');
  t.match(text, 'shoal firewall close db');
  await type('shoal firewall');
  const lines = {
    db: { ...services.db, reachableFrom: [office.address] },
    blog: { ...services.blog, needs: ['prices'] },
  };
  await cluster.apply(specOf(lines), 'a test');
  await untilStates({ db: 'closed', prices: 'closed', shop: 'closed', blog: 'closed', edge: 'public' });
  t.same(await Promise.all([5432, 8008, ports.prices].map((port) => isOpen(n1.address, port))), [
    false,
    false,
    false,
  ]);
  t.match((await office.exec(`${psql} -Atc 'select 42'`)).stdout, '42');
  t.equal((await office.exec('systemctl is-active client', { check: false })).stdout.trim(), 'active');
  const report = await load.stop();
  t.comment(describeLoad(report));
  t.equal(report.standardFailures, 0);
});
