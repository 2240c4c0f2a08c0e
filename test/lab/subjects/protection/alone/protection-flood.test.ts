import { setTimeout as pause } from 'node:timers/promises';
import type { Ban, Params } from '@shoal/common';
import t, { type Test } from 'tap';
import { createCluster } from '../../../cluster/cluster.js';
import {
  type BalancerFigures,
  clientAddresses,
  type FloodReport,
  startFlood,
} from '../../../cluster/flood.js';
import { ensureProtectionLayers } from '../protection-layer.js';

// 20 clients flood two balancers, next to 50 honest clients. The application serves 1,000 requests/s, lets 500
// wait, and answers 503 to the rest.
// SHOAL_LAB_RATE sets the flood's requests per second.

const floodRate = Number(process.env['SHOAL_LAB_RATE'] ?? 5000);
const phaseMs = 10_000;
const host = 'shop.example';
const nodes = ['lb1', 'lb2'];
const limits = {
  client: { requestsPerSecond: 10, burst: 10 },
  network: { requestsPerSecond: 300 },
};

const { installed } = await ensureProtectionLayers();
const layers = Object.fromEntries([...nodes, 'app'].map((name) => [name, installed]));
const cluster = await createCluster({ nodes, spares: ['app'], layers });
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const balancers = cluster.nodes.map(({ address }) => address);
const flooders = await clientAddresses(lab, cluster.nodes, '203.0.113', 20);
const honestClients = await clientAddresses(lab, cluster.nodes, '198.51.100', 50);

const app = lab.host('app');
await app.write(
  '/etc/nginx/conf.d/app.conf',
  `limit_req_zone $server_port zone=capacity:1m rate=1000r/s;
  server {
    listen 8080;
    access_log off;
    error_log /dev/null crit;
    keepalive_requests 1000000;
    location / { limit_req zone=capacity burst=500; empty_gif; }
  }\n`,
);
await app.exec('systemctl restart nginx');

/** Rolls out the balancers with this protection, and further services. */
async function protect(protection: Params, services: Params = {}): Promise<void> {
  const params = {
    backends: { app: { servers: [{ address: `${app.address}:8080` }] } },
    sites: [{ hosts: [host], backend: 'app' }],
    retryOn: [],
    threads: 1,
    protection,
  };
  const spec = {
    cluster: 'shoal',
    rollout: { strategy: 'all-at-once', gate: { observe: '0s' } },
    services: { edge: { blueprint: 'haproxy', nodes, params }, ...services },
  };
  await cluster.apply(JSON.stringify(spec), `protection: ${protection['mode']}`);
}

/** Runs the flood and the honest clients until `during` ends, and prints their figures. */
async function flood(
  t: Test,
  during: () => Promise<unknown> = () => pause(phaseMs),
): Promise<{ honest: FloodReport; hostile: FloodReport }> {
  const loads = [
    startFlood(lab, { balancers, host, clients: honestClients, requestsPerSecond: 200, connections: 20 }),
    startFlood(lab, { balancers, host, clients: flooders, requestsPerSecond: floodRate, connections: 40 }),
  ] as const;
  const stop = () => Promise.all([loads[0].stop(), loads[1].stop()]);
  await during().finally(stop);
  const [honest, hostile] = await stop();
  t.comment(`flood: ${hostile.sentPerSecond} requests/s, answers ${JSON.stringify(hostile.outcomes)}`);
  t.comment(`honest: ${honest.sentPerSecond} requests/s, ${honest.failed} of ${honest.sent} failed`);
  return { honest, hostile };
}

/** Seconds from the flood's start until the later balancer got there; NaN if one never did. */
function secondsUntil(report: FloodReport, event: keyof BalancerFigures): number {
  const times = balancers.map((address) => report.balancers[address]?.[event] ?? Number.NaN);
  return (Math.max(...times) - report.startedAt) / 1000;
}

await t.test('without protection, the flood reaches the application', async (t) => {
  await protect({ mode: 'off' });
  const { honest, hostile } = await flood(t);
  t.notOk(hostile.outcomes['429']);
  // A very busy machine may not send enough to overload it.
  if (hostile.sentPerSecond > 2000) t.ok(honest.failed > 0, 'honest requests fail');
});

await t.test('with limits, both balancers refuse the flood and serve the others', async (t) => {
  await protect({ ...limits, mode: 'enforce' });
  const { honest, hostile } = await flood(t);
  const seconds = secondsUntil(hostile, 'refusedAllAt');
  t.comment(`both balancers refused all 20 clients after ${seconds.toFixed(2)} s`);
  t.ok(seconds > 0);
  t.ok(honest.failed <= honest.sent / 100, 'honest clients are served', { outcomes: honest.outcomes });

  const { stdout } = await cluster.shoal(['service', 'report', 'edge', 'limits']);
  t.match(stdout, /203\.0\.113\.1 +client-rate/, 'the report names the flooders');
  t.notMatch(stdout, '198.51.100.');
  await lab.waitFor(
    async () => (await cluster.shoal(['logs', '-n', '1', 'exceeded=client-rate'])).stdout.includes('429'),
    { what: 'a refused request in the logs', timeoutMs: 120_000 },
  );
});

await t.test('with bans too, both balancers stop answering the flood', async (t) => {
  const guard = { blueprint: 'blocklist', nodes, params: { floodRate: 20, floodBurst: 100 } };
  await protect({ ...limits, mode: 'enforce' }, { guard });
  const inKernels = async (): Promise<boolean> => {
    const tables = await Promise.all(
      cluster.nodes.map((node) => node.exec('nft list table inet shoal-blocklist-guard')),
    );
    return tables.every(({ stdout }) =>
      flooders.every((address) => new RegExp(`${address}\\b`).test(stdout)),
    );
  };
  const { honest, hostile } = await flood(t, async () => {
    await lab.waitFor(inKernels, {
      what: 'both kernels to have the bans',
      timeoutMs: 120_000,
      intervalMs: 1000,
    });
    await pause(phaseMs);
  });
  const seconds = secondsUntil(hostile, 'lastAnsweredAt');
  t.comment(`both balancers dropped all 20 clients after ${seconds.toFixed(2)} s`);
  t.ok(Date.now() - hostile.startedAt - seconds * 1000 > phaseMs / 2, 'the flood gets no more answers');
  t.ok(honest.failed <= honest.sent / 100, 'honest clients are served', { outcomes: honest.outcomes });
  const bans = await cluster.ask<Ban[]>('ban', 'ls');
  t.same(bans.map(({ network }) => network).sort(), flooders.map((address) => `${address}/32`).sort());
});
