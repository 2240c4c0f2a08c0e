import type { StatusView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { run } from '../../machine/command.js';
import type { Host } from '../../machine/host.js';
import { ensureTunnelLayers } from './tunnel-layers.js';

// Two hosts with public addresses and a strict reverse path filter. At first, a firewall blocks the tunnel's port.

t.setTimeout(900_000);
const pathFilter = '/proc/sys/net/ipv4/conf/host0/rp_filter';
const outside = (host: Host, ...words: string[]) => run(['ip', 'netns', 'exec', host.namespace, ...words]);

async function prepare(host: Host): Promise<void> {
  await outside(host, 'sh', '-c', `echo 1 > ${pathFilter}`);
  const rule = 'table inet own { chain in { type filter hook input priority 0; udp dport 9894 drop; }; }';
  if (host.name === 'back') await outside(host, 'nft', rule);
}

const layer = await ensureTunnelLayers();
const layers = { front: layer, back: layer };
const cluster = await createCluster({ nodes: ['front', 'back'], layers, isPublic: true, prepare });
const { lab } = cluster;
const [front, back] = cluster.nodes as [Host, Host];
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});

const services = {
  page: { blueprint: 'nginx', nodes: ['back'], params: { listenPort: 8080, body: 'page' } },
  edge: { blueprint: 'nginx-lb', nodes: ['front'], params: { service: 'page' } },
};
const rollout = { strategy: 'all-at-once', watch: '0s', gate: { observe: '0s' } };
const apply = (encryption?: string, check = true) => {
  const spec = { cluster: 'shoal', rollout, services, ...(encryption && { network: { encryption } }) };
  return cluster.apply(JSON.stringify(spec), 'a test', { check, timeoutMs: 400_000 });
};
const page = async () => (await lab.fetch(`http://${front.address}/`)).body;
const step = { bail: true, timeout: 500_000 };

t.test('a new link is refused while the trial fails, with the remedy', step, async (t) => {
  const refused = await apply(undefined, false);
  t.comment(refused.stderr);
  t.match(refused, { code: 5, stderr: /from edge to page would leave the private .*Allow UDP port 9894/ });
});

t.test('a link that already runs continues, and the status names it', step, async (t) => {
  await apply('none');
  const spec = JSON.stringify({ cluster: 'shoal', rollout, services });
  await cluster.controller.write('/root/default.json', spec);
  await cluster.shoal(['apply', '--detach', '/root/default.json']);
  const warning = async () =>
    (await cluster.ask<StatusView>('status')).notices.find(
      ({ code, severity }) => code === 'encryption-pending' && severity === 'warning',
    );
  const { text } = await lab.waitFor(warning, { what: 'the warning', timeoutMs: 180_000, intervalMs: 3000 });
  t.match(text, /plain text from edge to page.*Allow UDP port 9894/);
  t.match(await page(), 'page');
});

t.test('once the port is open, the traffic is encrypted without a command', step, async (t) => {
  await outside(back, 'nft', 'delete table inet own');
  const { stdout } = await cluster.shoal(['network', '--wait'], { timeoutMs: 300_000 });
  t.comment(stdout);
  t.match(stdout, 'Traffic between nodes is encrypted.');
  for (const host of [front, back]) await host.exec('ip neighbor flush all');
  t.match(await page(), 'page', 'the nodes still answer ARP');
});

t.test('turning it off restores the hosts', step, async (t) => {
  await apply('external');
  t.match(await page(), 'page');
  const left = 'ls -d /etc/shoal-network /etc/wireguard/* /etc/sysctl.d/*shoal*';
  t.equal((await back.exec(`${left}; cat ${pathFilter}`)).stdout, '1\n');
});
