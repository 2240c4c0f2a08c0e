import type { StatusView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';

// An agent that is stopped, or whose files are damaged, must not affect its services.

t.setTimeout(600_000);
const cluster = await createCluster({ nodes: ['web1', 'web2', 'lb'] });
const { lab, controller } = cluster;
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const [web1, lb] = [lab.host('web1'), lab.host('lb')];
const state = '/var/lib/shoal/agent/converge/state.json';
const until = (what: string, holds: () => Promise<unknown>) =>
  lab.waitFor(holds, { what, timeoutMs: 60_000 });
const isInPool = async () =>
  (await lb.exec(['grep', '-rq', web1.address, '/etc/haproxy'], { check: false })).code === 0;
const status = () => cluster.ask<StatusView>('status');
const warned = (text: RegExp) =>
  until(`${text}`, async () => (await status()).warnings.some((one) => text.test(one)));

/** The backends that answer a few requests. */
async function backends(): Promise<string> {
  const { stdout } = await lb.exec(['curl', '-sS', ...Array(6).fill(`http://${lb.address}/`)]);
  return [...new Set(stdout.match(/web\d/g))].sort().join();
}

t.test('a service stays in the pool while its agent is stopped', { bail: true }, async (t) => {
  const perNode = { web1: { body: 'web1' }, web2: { body: 'web2' } };
  const services = {
    web: { blueprint: 'nginx', nodes: ['web1', 'web2'], params: { listenPort: 8080 }, perNode },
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

t.test('without a copy of the state, a stopped service stays stopped', async (t) => {
  await until('all nodes', async () => (await status()).nodes['ok'] === 3);
  await cluster.shoal(['service', 'stop', 'web', 'web1']);
  await web1.exec(
    `systemctl stop shoal-agent && : > ${state} && : > ${state}.copy && systemctl start shoal-agent`,
  );
  await warned(/state.json was damaged and had no copy/);
  await until('the configuration', async () => (await cluster.node(web1)).running !== null);
  t.equal(await web1.mainPid('nginx'), 0);
});

t.test('a node that is removed while its agent is stopped leaves the pool', async (t) => {
  await cluster.shoal(['service', 'start', 'web', 'web1']);
  await until('its return', isInPool);
  await web1.exec('systemctl stop shoal-agent');
  await cluster.shoal(['node', 'rm', 'web1']);
  await t.resolves(until('only the other one', async () => (await backends()) === 'web2'));
});
