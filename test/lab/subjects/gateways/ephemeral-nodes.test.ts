import type { NodeView, StatusView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { startTraffic } from '../../cluster/traffic.js';
import type { Host } from '../../machine/host.js';

// Hosts of an autoscaling group join and lose their power in turn, behind a load balancer with clients. Three machines
// play them all. SHOAL_LAB_EPHEMERAL: how many join; default 6.

const count = Number(process.env['SHOAL_LAB_EPHEMERAL'] ?? 6);
const spares = ['vm1', 'vm2', 'vm3'];
const image = await ensureInstalledLayer(['shoal', 'shoal-agent']);
const cluster = await createCluster({
  nodes: ['edge'],
  spares,
  layers: Object.fromEntries(spares.map((name) => [name, image])),
});
t.setTimeout(2_400_000);
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const [edge, machines] = [lab.host('edge'), spares.map((name) => lab.host(name))];
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 240_000, intervalMs: 500 });
const nodes = () => cluster.ask<NodeView[]>('node', 'ls');
const notices = async () => (await cluster.ask<StatusView>('status')).notices;
const machine = (turn: number) => machines[turn % machines.length] as Host;
const words = 'token create --ephemeral --site default --label web --forget-after 20s';
const token = (await cluster.shoal(words.split(' '))).stdout.trim();
const services = {
  web: { blueprint: 'nginx', nodes: { labels: ['web'] }, params: { listenPort: 8000, body: 'ok' } },
  lb: { blueprint: 'haproxy', nodes: ['edge'], params: { service: 'web' } },
};
const apply = (more: object = {}) =>
  cluster.apply(JSON.stringify({ cluster: 'shoal', services: { ...services, ...more } }), 'test', {
    check: false,
  });

/** A new host on this machine, without the identity of the one before. */
async function launch(host: Host, name: string, site = 'default'): Promise<void> {
  if (!host.running) await host.boot();
  const config = { node: { name, site }, cluster: { controller: 'controller:9898', token } };
  await host.exec(
    'systemctl stop shoal-agent; systemctl disable --now nginx; rm -rf /var/lib/shoal/agent/*',
    { check: false },
  );
  await host.write('/etc/shoal/agent.yaml', JSON.stringify(config), 0o600);
  await host.exec('systemctl start shoal-agent');
}

function serves(host: Host, name: string): Promise<unknown> {
  return until(`${name} to serve`, async () => {
    const node = (await nodes()).find(
      (one) => one.name === name && one.address.startsWith(`${host.address}:`),
    );
    return (
      node?.connected && node.status === 'ok' && node.services.some(({ health }) => health === 'healthy')
    );
  });
}

t.test('a label gives the nodes of a token their service', { bail: true }, async (t) => {
  await launch(machine(0), 'web-0');
  await until('web-0 to join', async () =>
    (await nodes()).some(({ name, connected }) => name === 'web-0' && connected),
  );
  const { code, stdout } = await apply();
  t.equal(code, 0, stdout);
  t.match(await nodes(), [
    { name: 'edge', services: [{ service: 'lb' }] },
    { labels: ['web'], services: [{ service: 'web' }] },
  ]);
});

t.test("the spec can't name an ephemeral node", async (t) => {
  t.match(await apply({ web: { ...services.web, nodes: ['web-0'] } }), {
    stderr: /only be selected by labels/,
  });
});

t.test('a refused host shows in the status', async (t) => {
  await launch(machine(1), 'web-1', 'elsewhere');
  const { text } = await until('the notice', async () =>
    (await notices()).find(({ code }) => code === 'host-refused'),
  );
  t.match(text, /^Host web-1 can't join: .* is for location "default"/);
});

t.test('hosts join and vanish under load, and their names return', async (t) => {
  const url = `http://${edge.address}/`;
  await until('an answer', async () => (await lab.fetch(url)).status === 200);
  const traffic = startTraffic(lab, [url], 100);
  for (let turn = 1; turn < count; turn += 1) {
    const name = `web-${turn % 4}`;
    await launch(machine(turn), name);
    await serves(machine(turn), name);
    if (turn > 1) await machine(turn - 2).powerCut();
  }
  await until('the others to be forgotten', async () => (await nodes()).length === 3);
  const { requests, failures } = (await traffic.stop())[url] ?? { requests: 0, failures: [] };
  t.comment(`${count} hosts: ${failures.length} of ${requests} requests failed`);
  // A request that a host had accepted when it lost its power is repeated after 4 s, but this client only waits for 3 s.
  t.same(
    failures.filter(({ reason }) => reason !== 'no answer within 3 s'),
    [],
  );
  t.ok(failures.length < count);
  const problems = async () =>
    (await notices()).filter(({ severity }) => severity !== 'info').map(({ text }) => text);
  await until('a clean status', async () => (await problems()).length === 0).catch(() => {});
  t.same(await problems(), []);
});

t.test('a host that was only cut off joins again by itself', async (t) => {
  const [host, name] = [machine(count - 1), `web-${(count - 1) % 4}`];
  await lab.isolate(host);
  await until('it to be forgotten', async () => (await nodes()).length === 2);
  await lab.heal();
  t.ok(await serves(host, name));
});
