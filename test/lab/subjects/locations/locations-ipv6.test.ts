import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { run } from '../../machine/command.js';
import type { Host } from '../../machine/host.js';
import { applyRecipe } from '../console/recipe-steps.js';
import { ensureTunnelLayers } from './tunnel-layers.js';

// Hosts without IPv4, with the default configuration. The agents know the controller by its name.

t.setTimeout(900_000);
const names = ['controller', 'node1', 'node2'];
const addressOf = (name: string): string => `fd00:5::${names.indexOf(name) + 1}`;

async function prepare(host: Host): Promise<void> {
  const ip = (...words: string[]) => run(['ip', '-n', host.namespace, ...words]);
  await ip('-4', 'address', 'flush', 'dev', 'host0');
  await ip('address', 'add', `${addressOf(host.name)}/64`, 'dev', 'host0', 'nodad');
  const lines = names.map((name) => `${addressOf(name)} ${name}\n`);
  await host.write('/etc/hosts', `127.0.0.1 localhost\n${lines.join('')}`);
}

const layer = await ensureTunnelLayers();
const cluster = await createCluster({
  nodes: names.slice(1),
  prepare,
  layers: { node1: layer, node2: layer },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { controller, lab } = cluster;
const slow = { timeout: 300_000 };
const curl = async (...words: string[]) =>
  (await lab.waitFor(() => controller.exec(['curl', '-sSf', ...words]), { what: words.join(' ') })).stdout;
const specOf = (services: object) => JSON.stringify({ cluster: 'shoal', services });
const page = { blueprint: 'nginx', nodes: ['node1'], params: { listenPort: 8080, body: 'page' } };

t.test('each member announces its IPv6 address', async (t) => {
  t.same(
    (await cluster.view()).map(({ address }) => address).sort(),
    names.map((name) => `[${addressOf(name)}]:9896`),
  );
  for (const host of lab.hosts) {
    const { code, stdout } = await host.exec('shoal doctor', { check: false });
    t.equal(code, 0, `the doctor on ${host.name}`, { stdout });
  }
});

t.test('nginx and nginx-lb listen on IPv6', slow, async (t) => {
  const front = { blueprint: 'nginx-lb', nodes: ['node2'], params: { service: 'page' } };
  await cluster.apply(specOf({ page, front }), 'nginx');
  t.match(await curl('http://node2/'), 'page');
  await cluster.apply(specOf({}), 'nothing');
});

t.test("the tunnel works behind firewalld's reverse path filter", slow, async (t) => {
  const node1 = lab.host('node1');
  // firewalld needs this file of netbase, which the lab's hosts lack.
  await node1.copyIn('/etc/protocols', '/etc/protocols');
  await node1.exec('systemctl start firewalld && firewall-cmd --set-default-zone trusted');
  const rules = await run(['ip', 'netns', 'exec', node1.namespace, 'nft', 'list table inet firewalld']);
  t.match(rules.stdout, /fib saddr .* drop/);
  const front = { blueprint: 'nginx-lb', nodes: ['node2'], params: { service: 'page' } };
  const spec = { cluster: 'shoal', network: { encryption: 'wireguard' }, services: { page, front } };
  await cluster.apply(JSON.stringify(spec), 'tunnel');
  t.match((await cluster.shoal(['network'])).stdout, 'Traffic between nodes is encrypted.');
  t.match(await curl('http://node2/'), 'page');
  const gossip = await lab
    .host('node2')
    .exec(['timeout', '5', 'bash', '-c', '< /dev/tcp/node1/9896'], { check: false });
  t.equal(gossip.code, 0, 'a port outside the tunnel');
  await cluster.apply(specOf({}), 'nothing');
});

t.test('the recipe for an application serves its site', slow, async (t) => {
  const server = "require('http').createServer((_, answer) => answer.end('shop')).listen(process.env.PORT)";
  await controller.write('/root/shop', `#!/bin/sh\nexec /usr/lib/shoal/node -e "${server}"\n`, 0o755);
  const settings = ['host=shop.example', 'upload=/root/shop', 'healthPath=/', 'database=none'];
  await applyRecipe(cluster, 'application', 'shop', ...settings);
  await controller.exec('shoal certificate ca > /root/ca.pem');
  const options = ['--cacert', '/root/ca.pem', '--connect-to', '::node1:'];
  t.equal(await curl(...options, 'https://shop.example/'), 'shop');
});
