import type { StatusView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { serviceProgram } from '../containers/containers-images.js';

// An agent that is stopped, or whose files are damaged, must not affect its services.

t.setTimeout(600_000);
const cluster = await createCluster({ nodes: ['web1', 'web2', 'lb'] });
const { lab, controller } = cluster;
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const [web1, lb] = [lab.host('web1'), lab.host('lb')];
const data = '/var/lib/shoal/agent';
const state = `${data}/converge/state.json`;
const until = (what: string, holds: () => Promise<unknown>) =>
  lab.waitFor(holds, { what, timeoutMs: 60_000 });
const isInPool = async (host = web1) =>
  (await lb.exec(['grep', '-rq', host.address, '/etc/haproxy'], { check: false })).code === 0;
const status = () => cluster.ask<StatusView>('status');
const warned = (text: RegExp) =>
  until(`${text}`, async () => (await status()).warnings.some((one) => text.test(one)));

const lose = (host: typeof lb, ...files: string[]) =>
  host.exec(
    `systemctl stop shoal-agent && truncate -s 0 ${files.map((file) => `${file} ${file}.copy`).join(' ')} && systemctl start shoal-agent`,
  );
const says = (host: typeof lb, text: RegExp) =>
  until(`${text}`, async () => text.test((await host.exec('shoal status --local', { check: false })).stdout));

await lb.exec('mkdir -p /srv/downloads');
await lb.copyIn(await serviceProgram(), '/srv/downloads/app');
const sha256 = (await lb.exec('sha256sum /srv/downloads/app')).stdout.slice(0, 64);
const app = {
  blueprint: 'app',
  params: { url: `http://${lb.address}:8000/app`, sha256, port: 8080, healthPath: '/healthz' },
  tasks: { migrate: { command: ['true'], beforeRollout: true } },
};
/** Changes if the application restarts, or its migration runs. */
const appTraces = async (host: typeof lb) => [
  await host.mainPid('shoal-app-app'),
  (await host.exec(`find ${data}/task-runs -name '*.run'`)).stdout,
];

/** The backends that answer a few requests. */
async function backends(): Promise<string> {
  const { stdout } = await lb.exec(['curl', '-sS', ...Array(6).fill(`http://${lb.address}/`)]);
  return [...new Set(stdout.match(/web\d/g))].sort().join();
}

t.test('a service stays in the pool while its agent is stopped', { bail: true }, async (t) => {
  const perNode = { web1: { body: 'web1' }, web2: { body: 'web2' } };
  const services = {
    web: { blueprint: 'nginx', nodes: ['web1', 'web2'], params: { listenPort: 8081 }, perNode },
    downloads: { blueprint: 'nginx', nodes: ['lb'], params: { listenPort: 8000, root: '/srv/downloads' } },
    app: { ...app, nodes: ['web1'], needs: ['downloads'] },
    lb: { blueprint: 'haproxy', nodes: ['lb'], params: { service: 'web' } },
  };
  await cluster.apply(JSON.stringify({ cluster: 'shoal', services }), 'a test');
  await until('both backends', async () => (await backends()) === 'web1,web2');
  await web1.exec('systemctl stop shoal-agent');
  await until('the others to see it', async () => (await cluster.members(lb))['web1'] === 'left');
  // A later change of the pool shows that the load balancer has followed the gossip since.
  await cluster.shoal(['node', 'drain', 'web2']);
  await until('only the stopped one', async () => (await backends()) === 'web1');
  await cluster.shoal(['node', 'undrain', 'web2']);
  await until('both backends', async () => (await backends()) === 'web1,web2');
  await web1.exec('systemctl stop nginx');
  await t.resolves(until('it to go with its port', async () => !(await isInPool())));
  await web1.exec('systemctl start nginx shoal-agent');
  await until('its return', async () => (await backends()) === 'web1,web2');
});

t.test('an empty state is restored without the controller, and nothing restarts', async (t) => {
  const pid = await web1.mainPid('nginx');
  await controller.exec('systemctl stop shoal-controller');
  await web1.exec(`systemctl stop shoal-agent && : > ${state} && systemctl start shoal-agent`);
  await until('the agent', async () =>
    (await web1.exec('shoal status --local', { check: false })).stdout.includes('web running, healthy'),
  );
  t.comment((await web1.exec('shoal status --local', { check: false })).stdout);
  await controller.exec('systemctl start shoal-controller');
  await warned(/On node web1, \S+state.json was damaged or outdated/);
  t.equal(await web1.mainPid('nginx'), pid);
});

t.test(
  'without a copy of the state, services stay in the pool, and nothing restarts or migrates',
  async (t) => {
    const traces = async () => [
      await web1.mainPid('nginx'),
      await lb.mainPid('haproxy'),
      await appTraces(web1),
    ];
    const before = await traces();
    await controller.exec('systemctl stop shoal-controller');
    await web1.exec(`mkdir -p ${data}/../upgrade && truncate -s 0 ${data}/../upgrade/state`);
    await lose(web1, state, `${data}/secrets.key`);
    await says(web1, /services are left as they are.*state.json was damaged/s);
    t.comment((await web1.exec('shoal status --local', { check: false })).stdout);
    await until('its return', async () => (await cluster.members(lb))['web1'] === 'alive');
    await lose(lb, `${data}/members.json`, `${data}/node-list.json`);
    await lab.host('web2').exec('systemctl stop nginx');
    await until('a later change of the pool', async () => !(await isInPool(lab.host('web2'))));
    t.equal(await backends(), 'web1');
    await lab.host('web2').exec('systemctl start nginx');
    await lose(lb, state);
    await controller.exec('systemctl start shoal-controller');
    for (const host of [web1, lb]) await says(host, /converged/);
    await until('both backends', async () => (await backends()) === 'web1,web2');
    t.same(await traces(), before);
  },
);

t.test('without a copy of the state, a stopped service stays stopped', async (t) => {
  await until('all nodes', async () => (await status()).nodes['ok'] === 3);
  await cluster.shoal(['service', 'stop', 'web', 'web1']);
  await web1.exec(`truncate -s 0 ${data}/task-runs/*.run`);
  await lose(web1, state);
  await warned(/state.json was damaged or outdated, had no usable copy/);
  await says(web1, /converged/);
  t.equal(await web1.mainPid('nginx'), 0);
  t.match(
    await cluster.ask('task', 'runs', 'app', 'migrate'),
    [{ result: 'succeeded' }],
    'an empty record changes no result',
  );
});

t.test('a node that is removed while its agent is stopped leaves the pool', async (t) => {
  await cluster.shoal(['service', 'start', 'web', 'web1']);
  await until('its return', isInPool);
  await web1.exec('systemctl stop shoal-agent');
  await cluster.shoal(['node', 'rm', 'web1']);
  await t.resolves(until('only the other one', async () => (await backends()) === 'web2'));
});

t.test('a standalone agent without its state repeats no migration either', async (t) => {
  await web1.write('/etc/shoal/agent.yaml', 'node: { name: web1 }\n');
  await web1.write(
    '/etc/shoal/local.yaml',
    JSON.stringify({ cluster: 'local', services: { app: { ...app, nodes: 'all' } } }),
  );
  await web1.exec('systemctl start shoal-agent');
  await says(web1, /^(?!.*web running).*standalone.*converged/s);
  const before = await appTraces(web1);
  await lose(web1, state);
  await says(web1, /converged/);
  t.same(await appTraces(web1), before);
});
