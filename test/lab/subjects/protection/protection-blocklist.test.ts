import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';
import { ensureProtectionLayers } from './protection-layer.js';

// The blueprint blocklist beside HAProxy (lb1) and nginx (lb2). One host has the addresses of all clients.

t.setTimeout(900_000);
const { installed } = await ensureProtectionLayers();
const cluster = await createCluster({
  nodes: ['lb1', 'lb2', 'web'],
  spares: ['clients'],
  layers: { lb1: installed, lb2: installed, web: installed },
});
const { lab } = cluster;
const [lb1, lb2, clients] = [lab.host('lb1'), lab.host('lb2'), lab.host('clients')];
const balancers = [lb1, lb2];
t.teardown(async () => {
  for (const host of t.passing() ? [] : balancers.filter(({ running }) => running))
    console.error((await host.exec('journalctl -u "blocklist-*" -n 40 --no-pager')).stdout);
  await cluster.destroy();
});

const client = (number: number) => clients.address.replace(/\d+$/, String(number));
const [honest, allowed, scanner, flooder, other] = [
  client(200),
  client(201),
  client(202),
  client(203),
  client(204),
];
for (const address of [honest, allowed, scanner, flooder, other])
  await clients.exec(`ip address add ${address}/24 dev host0`);

const spec = (params?: string) => `
cluster: shoal
rollout: { gate: { observe: 0s } }
services:
  web: { blueprint: nginx, nodes: [web], params: { listenPort: 8080, root: /var/www/html } }
  first: { blueprint: haproxy, nodes: [lb1], needs: [web], params: { service: web, backendPort: 8080, listenPort: 80 } }
  second: { blueprint: nginx-lb, nodes: [lb2], needs: [web], params: { service: web, backendPort: 8080, listenPort: 80 } }
  ${params === undefined ? '' : `guard: { blueprint: blocklist, nodes: [lb1, lb2], params: { allow: [${allowed}], ${params} } }`}
`;
const settings = 'floodRate: 10, floodBurst: 100';
const table = 'inet shoal-blocklist-guard';

const until = <T>(what: string, find: () => Promise<T>) => lab.waitFor(find, { what, timeoutMs: 120_000 });
const curl = (from: string, url: string) =>
  clients.exec(['curl', '-s', '--fail-early', '--connect-timeout', '0.7', '--interface', from, url], {
    check: false,
  });
const scan = (from: string, host: Host) => curl(from, `http://${host.address}/missing[1-15]`);
const flood = (from: string, host: Host) =>
  clients.exec(`timeout 30 curl -s -m 2 --fail-early --interface ${from} 'http://${host.address}/?[1-600]'`, {
    check: false,
  });
/** For each balancer, whether it answers. */
const answers = (from: string, hosts = balancers) =>
  Promise.all(hosts.map(async (host) => (await curl(from, `http://${host.address}/`)).code === 0));
const served = (from: string, hosts = balancers) =>
  until(`answers for ${from}`, async () => !(await answers(from, hosts)).includes(false));
const report = async (
  host: Host,
  name: string,
): Promise<{ network: string; droppedPackets: number; reason: string }[]> =>
  JSON.parse((await host.exec(['blocklist-guard', name, '--json'])).stdout);
const networks = async (host: Host, name = 'bans') =>
  (await report(host, name)).map(({ network }) => network);
/** Only the kernel's count tells a ban from a slow answer. */
const blocked = (from: string, hosts = balancers, network = `${from}/32`) =>
  until(`the ban of ${from}`, async () => {
    if ((await answers(from, hosts)).includes(true)) return false;
    const lists = await Promise.all(hosts.map((host) => report(host, 'bans')));
    return lists.every((rows) => rows.some((row) => row.network === network && row.droppedPackets > 0));
  });
const ban = (host: Host, ...words: string[]) => host.exec(['shoal', 'ban', ...words, '--local']);
const monitor = async (host: Host, path: string) =>
  (await host.exec(`curl -s http://127.0.0.1:8470/${path}`)).stdout;
const shows = (host: Host, path: string, text: RegExp) =>
  until(String(text), async () => text.test(await monitor(host, path)));
const since = (start: number) => `${((performance.now() - start) / 1000).toFixed(1)} s`;

t.test('a dry run lists clients and bans nobody; CrowdSec stays offline', { bail: true }, async (t) => {
  await cluster.apply(spec(`${settings}, dryRun: true`), 'dry run');
  await scan(other, lb2);
  await until('the scan in the list', async () => (await networks(lb2, 'dry-run')).includes(`${other}/32`));
  t.match((await cluster.shoal(['service', 'report', 'guard', 'dry-run'])).stdout, /lb2.*http-probing/);
  t.same(await networks(lb2), []);
  t.match(await lb1.read('/etc/crowdsec/online_api_credentials.yaml'), /^# Shoal[^\n]*\n$/);
  t.equal((await lb1.exec('systemctl is-active crowdsec', { check: false })).stdout, 'inactive\n');
});

t.test('an unknown scenario is refused', { bail: true }, async (t) => {
  const { stdout, stderr } = await cluster.apply(spec('scenarios: [crowdsecurity/none]'), 'typo', {
    check: false,
  });
  t.match(stdout + stderr, /CrowdSec has no scenario or collection "crowdsecurity\/none"/);
  await cluster.apply(spec(settings), 'ban');
});

t.test(
  'without the controller, a scan or flood of one balancer is blocked on both',
  { bail: true },
  async (t) => {
    await cluster.controller.exec('systemctl stop shoal-controller');
    await scan(allowed, lb1);
    await flood(allowed, lb1);
    for (const [name, from, send] of [
      ['scan', scanner, scan],
      ['flood', flooder, flood],
    ] as const) {
      const start = performance.now();
      const sent = send(from, lb1);
      await until('the ban on lb2', async () =>
        (await lb2.exec(`nft list table ${table}`)).stdout.includes(`${from} `),
      );
      t.comment(`${name} of lb1: in the kernel of lb2 ${since(start)} after its first request`);
      await Promise.all([sent, blocked(from)]);
    }
    await Promise.all([served(honest), served(allowed)]);
    t.same((await networks(lb1)).sort(), [`${scanner}/32`, `${flooder}/32`]);
    await shows(lb2, 'metrics', /blocklist_dropped_packets_total [1-9]/);
  },
);

t.test('a removed ban stays removed when the service restarts', async (t) => {
  await ban(lb2, 'rm', scanner);
  await served(scanner);
  const created = () => lb1.exec('systemctl show -P ActiveEnterTimestampMonotonic blocklist-guard-table');
  const before = await created();
  await lb1.exec('systemctl restart blocklist-guard');
  await shows(lb1, 'health', /^ok/);
  await lb1.kill(await lb1.mainPid('blocklist-guard'), 'KILL');
  await shows(lb1, 'health', /^ok/);
  t.equal((await created()).stdout, before.stdout, 'the table was never removed');
  t.same(await networks(lb1), [`${flooder}/32`]);
});

t.test('networks overlap, in IPv6 too, and only the listed ports are closed', async (t) => {
  await clients.exec(
    'ip address add fd00:1::7/16 dev host0 nodad && ip address add 198.51.100.7/24 dev host0',
  );
  await lb1.exec('ip address add fd00:2::1/16 dev host0 nodad && ip route add 198.51.100.0/24 dev host0');
  await ban(lb1, 'add', '198.51.100.0/24', '198.51.100.7', 'fd00:1::/48');
  await blocked('198.51.100.7', [lb1], '198.51.100.0/24');
  const [dropped, refused] = [28, 7];
  t.equal((await curl('fd00:1::7', 'http://[fd00:2::1]/')).code, dropped);
  await until(
    'another port',
    async () => (await curl('fd00:1::7', 'http://[fd00:2::1]:81/')).code === refused,
  );
  await ban(lb1, 'rm', '198.51.100.0/24');
  await blocked('198.51.100.7', [lb1]);
});

t.test('a flushed table returns without the agent; a stopped agent or CrowdSec is a warning', async () => {
  await lb1.exec('systemctl stop shoal-agent blocklist-guard-crowdsec');
  await shows(lb1, 'health', /^bans aren't updated.*agent doesn't answer.*CrowdSec doesn't answer/);
  await lb1.exec(`nft flush table ${table}`);
  await blocked(flooder, [lb1]);
  await lb1.exec('nft flush ruleset && systemctl restart blocklist-guard');
  await blocked(flooder, [lb1]);
  await lb1.exec('systemctl start shoal-agent');
  await shows(lb1, 'health', /^ok/);
});

t.test('the kernel ends a ban by itself', async () => {
  await ban(lb1, 'add', other, '--for', '20s');
  await blocked(other, [lb1]);
  const pid = await lb1.mainPid('blocklist-guard');
  await lb1.freeze(pid);
  await served(other, [lb1]);
  await lb1.thaw(pid);
});

t.test('a balancer that was off gets the list', async (t) => {
  await lb2.powerCut();
  await ban(lb1, 'add', other);
  const start = performance.now();
  await lb2.boot();
  await served(honest);
  await Promise.all([blocked(other), blocked(flooder)]);
  t.comment(`blocked ${since(start)} after the power returned`);
});

t.test('10,000 bans reach both kernels', async (t) => {
  const start = performance.now();
  for (let batch = 0; batch < 10; batch += 1) {
    const bans = Array.from({ length: 1000 }, (_, index) => ({
      network: `198.18.${batch * 4 + (index >> 8)}.${index & 255}`,
      durationMs: 600_000,
    }));
    const post = 'curl -sf --unix-socket /var/lib/shoal/agent/agent.sock --json @- http://localhost/bans';
    await lb1.exec(post, { input: JSON.stringify({ by: 'test', bans }) });
  }
  // Removed bans keep their places in the list.
  for (const host of balancers) await shows(host, 'metrics', /blocklist_bans (999\d|10000)\n/);
  t.comment(`10,000 bans: in both kernels after ${since(start)}`);
  await Promise.all([served(honest), blocked(flooder)]);
});

t.test('CrowdSec can be turned off, and the table goes with the service', async (t) => {
  await cluster.controller.exec('systemctl start shoal-controller');
  await until('the nodes', async () =>
    (await Promise.all(balancers.map(cluster.node))).every((node) => node.connected),
  );
  await cluster.apply(spec('crowdsec: false'), 'without CrowdSec');
  t.equal(await lb1.mainPid('blocklist-guard-crowdsec'), 0);
  t.match((await cluster.shoal(['service', 'report', 'guard'])).stdout, flooder);
  await cluster.apply(spec(), 'remove');
  for (const host of balancers)
    await until('no table', async () => !(await host.exec('nft list tables')).stdout.includes(table));
  await served(flooder);
});
