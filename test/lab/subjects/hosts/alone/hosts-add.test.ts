import type { NodeView, TokenView } from '@shoal/common';
import t from 'tap';
import { setUpWithAnsible } from '../../../cluster/ansible-setup.js';
import { createCluster } from '../../../cluster/cluster.js';
import { procedure } from '../../../cluster/procedure.js';
import { createOperator, enableSsh, trustHosts } from '../../../machine/ssh.js';

// Hosts are added over real SSH.

const count = Number(process.env['SHOAL_LAB_NODES'] ?? 10);
const named = (prefix: string): string[] => Array.from({ length: count }, (_, n) => `${prefix}-${n + 1}`);
const spec = `cluster: shoal
services:
  web: { blueprint: nginx, nodes: all, params: { port: 80, body: hello } }
`;
const command = `cd /root\n${procedure('Add many hosts', {}, 'guides/hosts.md')('--file hosts.csv')}`;
const long = { timeoutMs: 600_000, check: false };

const cluster = await createCluster({
  nodes: [],
  spares: [...named('web'), ...named('peer')],
  license: null,
});
t.teardown(() => cluster.destroy());
const { lab, controller } = cluster;
const hosts = named('web').map((name) => lab.host(name));
const peers = named('peer').map((name) => lab.host(name));
await enableSsh([...hosts, ...peers], { publicKey: await createOperator(controller) });
await trustHosts(controller, [...hosts, ...peers]);
await cluster.apply(spec, 'nginx');
await controller.write(
  '/root/hosts.csv',
  `name,address,user\n${hosts.map(({ name, address }) => `${name},${address},ops\n`).join('')}`,
);
let seconds = 0;

await t.test(`one command until ${count} bare hosts serve`, async (t) => {
  const began = performance.now();
  const { code, stdout, stderr } = await controller.exec(command, long);
  seconds = (performance.now() - began) / 1000;
  if (!t.equal(code, 0, 'it succeeds')) t.comment(stdout, stderr, await cluster.journals());
  for (const { name, address } of hosts)
    t.match(await lab.fetch(`http://${address}/`), { status: 200, body: 'hello' }, name);
  t.match(stdout, /^web-1 +install +\| Setting up shoal-agent/m, "with dpkg's output");
  t.match(stdout, /^web-1 +serve +\| web\/package: Setting up nginx/m, "and that of the service's steps");
  t.notMatch(stdout, /shoal1\.|not started/);
});

await t.test('a second run changes nothing', async (t) => {
  const agents = () => Promise.all(hosts.map((host) => host.mainPid('shoal-agent')));
  const before = await agents();
  const { stdout } = await controller.exec(command, long);
  if (!t.equal(stdout.match(/^web-\d+ +unchanged .* serves web$/gm)?.length, count)) t.comment(stdout);
  t.same(await agents(), before);
  t.same(
    (await cluster.ask<TokenView[]>('token', 'ls')).map(({ state }) => state),
    Array(count).fill('used'),
  );
});

await t.test('the eleventh host needs a license', async (t) => {
  if (count < 10) await cluster.license({ limits: { nodes: count, sites: 1, features: [], service: {} } });
  t.match(await cluster.shoal(['host', 'add', 'ops@peer-1'], long), {
    code: 7,
    stdout: /shoal license install/,
  });
  t.equal(
    (await lab.host('peer-1').exec('find /etc /usr/lib /var/cache -maxdepth 1 -name "shoal*"')).stdout,
    '',
  );
});

await t.test('the same job done by Ansible', async (t) => {
  await cluster.license();
  // Shoal leaves the nginx of Ansible's hosts alone.
  await cluster.apply(spec.replace('all', '{ site: default }'), 'only this site');
  // Ansible gets an equally idle machine.
  await Promise.all(hosts.map((host) => host.exec('systemctl stop shoal-agent')));
  const { version, nginx, all } = await setUpWithAnsible(cluster, peers);
  for (const { name, address } of peers)
    t.match(await lab.fetch(`http://${address}/`), { status: 200, body: 'hello' }, name);
  t.equal((await cluster.ask<NodeView[]>('node', 'ls')).length, 2 * count);
  const beside = (other: number): string =>
    `${other.toFixed(1)} s (Shoal takes ${(seconds / other).toFixed(2)} times that)`;
  t.comment(`${count} hosts. shoal host add (check, agent, nginx): ${seconds.toFixed(1)} s`);
  t.comment(`Ansible ${version}, agent and nginx: ${beside(all)}; nginx alone: ${beside(nginx)}`);
});
