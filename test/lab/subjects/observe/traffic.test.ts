import type { StatusView, TrafficView } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { startLabLoad } from '../../cluster/load.js';
import { startWebhook, type WebhookMessage } from '../../cluster/webhook.js';
import type { Host } from '../../machine/host.js';

// A load balancer in front of three nginx, each with an application of its own speed. What operators see of their
// traffic is compared with the access logs, then one application begins to fail.

const requestsPerSecond = 300;
const appPort = 9000;
/** A file with the share of requests that an application answers with 500. */
const shareFile = '/run/failing-share';
/** Shortest and longest time that the application takes on each node, in ms. */
const speeds: readonly (readonly [number, number])[] = [
  [2, 20],
  [30, 80],
  [100, 300],
];

const application = `
import { createServer } from 'node:http';
import { readFileSync } from 'node:fs';
const [from, to] = process.argv.slice(2).map(Number);
const share = () => { try { return Number(readFileSync('${shareFile}', 'utf8')); } catch { return 0; } };
let failing = 0;
setInterval(() => { failing = share(); }, 200);
createServer((request, response) => {
  if (Math.random() < failing) response.statusCode = 500;
  setTimeout(() => response.end('served'), from + (to - from) * Math.random() ** 3);
}).listen(${appPort});
`;

const spec = `
cluster: shoal
rollout: { gate: { observe: 0s } }
services:
  shop:
    blueprint: nginx
    nodes: [gw1, gw2, gw3]
    params: { port: 8080, upstreams: ["127.0.0.1:${appPort}"] }
  edge:
    blueprint: haproxy
    nodes: [lb1]
    needs: [shop]
    params: { service: shop, port: 8080, listenPort: 8000 }
`;

let messages: () => Promise<WebhookMessage[]>;
let cluster: Cluster;
let balancer: Host;
let gateways: readonly Host[];

t.before(async () => {
  cluster = await createCluster({ nodes: ['lb1', 'gw1', 'gw2', 'gw3'] });
  [balancer, ...gateways] = cluster.nodes as [Host, ...Host[]];
  messages = await startWebhook(cluster);
  for (const [index, gateway] of gateways.entries())
    await run(gateway, 'application', application, speeds[index]);
  await cluster.apply(spec, 'a balancer and three gateways');
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

/** Runs a Node.js program as a unit of the host. */
async function run(host: Host, name: string, program: string, args: readonly number[] = []): Promise<void> {
  await host.write(`/opt/${name}.mjs`, program);
  const command = ['/usr/lib/shoal/node', `/opt/${name}.mjs`, ...args.map(String)];
  await host.exec(['systemd-run', `--unit=${name}`, ...command]);
}

/** Times of all requests that were logged on the gateways, in seconds, rising. */
async function loggedTimes(): Promise<number[]> {
  const logs = await Promise.all(gateways.map((gateway) => gateway.read('/var/log/nginx/access.log')));
  const lines = logs.flatMap((log) => log.trim().split('\n'));
  return lines
    .map((line) => Number((JSON.parse(line) as { duration: string }).duration))
    .sort((a, b) => a - b);
}

const load = (): ReturnType<typeof startLabLoad> =>
  startLabLoad(cluster.lab, { targets: [`http://${balancer.address}:8000`], requestsPerSecond });

t.test('percentiles over nodes of different speed match the access logs', async (t) => {
  const running = load();
  await new Promise((resolve) => setTimeout(resolve, 20_000));
  await running.stop();
  const times = await loggedTimes();
  const total = async () => {
    const view = await cluster.ask<TrafficView>('traffic', '--service', 'shop');
    return view.groups.find(({ name }) => name === 'shop')?.total;
  };
  await cluster.lab.waitFor(async () => (await total())?.requests === times.length, {
    what: `${times.length} requests in the traffic of shop`,
    timeoutMs: 60_000,
  });
  const seen = await total();
  for (const [name, part] of Object.entries({ p50: 0.5, p95: 0.95, p99: 0.99 } as const)) {
    const exact = times[Math.ceil(part * times.length) - 1] ?? 0;
    const shown = seen?.[name as 'p50'] ?? 0;
    const difference = Math.abs(shown / exact - 1);
    const ms = (seconds: number) => (seconds * 1000).toFixed(1);
    t.comment(`${name}: ${ms(shown)} ms, in the logs ${ms(exact)} ms (${(difference * 100).toFixed(2)} %)`);
    t.ok(difference <= 0.02, `${name} is within 2 %`);
  }
});

t.test('a backend that fails for some requests is named, sent to the receiver, and resolved', async (t) => {
  const { lab } = cluster;
  const running = load();
  t.teardown(() => running.stop());
  await new Promise((resolve) => setTimeout(resolve, 5_000));
  const [, failing] = gateways as [Host, Host];
  const names = (text: string) => text.includes('shop') && text.includes(failing.name);
  await failing.write(shareFile, '0.2');
  const beganAt = Date.now();
  const after = (what: string, at = Date.now()) =>
    t.comment(`${what} after ${((at - beganAt) / 1000).toFixed(1)} s`);

  const isShown = async () => {
    const { notices } = await cluster.ask<StatusView>('status');
    return notices.some(({ code, text }) => code === 'errors-high' && names(text));
  };
  await lab.waitFor(isShown, { what: 'the failing backend in shoal status', timeoutMs: 60_000 });
  after('shown in shoal status');

  const message = async (status: string) =>
    (await messages()).find(
      ({ text, alerts }) => names(text) && alerts.some((alert) => alert.status === status),
    );
  const arrives = async (status: string) => (await message(status)) !== undefined;
  await lab.waitFor(() => arrives('active'), { what: 'the alert at the receiver', timeoutMs: 90_000 });
  after('sent', (await message('active'))?.at);

  await failing.write(shareFile, '0');
  after('repaired');
  await lab.waitFor(() => arrives('resolved'), { what: '"resolved" at the receiver', timeoutMs: 180_000 });
  after('resolved', (await message('resolved'))?.at);
});

t.test(
  'a reload loses no connection while the old process is too busy to hand over its sockets',
  async (t) => {
    const master = await balancer.mainPid('haproxy');
    const workers = async () =>
      (await balancer.exec(`grep -lxP 'PPid:\\t${master}' /proc/[0-9]*/status | cut -d / -f 3`)).stdout
        .trim()
        .split('\n');
    const old = await workers();
    await balancer.exec(['kill', '-STOP', ...old]);
    const waiting = cluster.lab.fetch(`http://${balancer.address}:8000/`, { timeoutMs: 60_000 });
    const isQueued = async () =>
      /^LISTEN\s+[1-9]/.test((await balancer.exec('ss -Hltn sport = 8000')).stdout);
    await cluster.lab.waitFor(isQueued, { what: 'the connection to wait' });
    await balancer.exec('systemctl reload haproxy');
    await cluster.lab.waitFor(async () => (await workers()).length > old.length, { what: 'the new process' });
    await balancer.exec(['kill', '-CONT', ...old]);
    await t.resolves(waiting);
  },
);
