import { setTimeout as delay } from 'node:timers/promises';
import type { NodeView } from '@shoal/common';
import t, { type Test } from 'tap';
import type { Host } from '../../machine/host.js';
import { apply, cluster, stock, underLoad } from './chain.js';

// Calls from KrakenD and nginx through two APIs, under 50 requests/s each: a power cut, with and without leases.

const { lab, controller } = cluster;
const [front, a, b] = cluster.nodes as [Host, Host, Host];

async function survivesPowerCut(t: Test, requestsPerSecond: number): Promise<void> {
  let cutAt = 0;
  const reports = await underLoad(
    t,
    [a],
    async () => {
      await delay(3000);
      cutAt = Date.now();
      await b.powerCut();
      await delay(15_000);
    },
    requestsPerSecond,
  );
  for (const { failures, bodies } of reports) {
    t.match(Object.keys(bodies).join(), /\bb\b/, 'the host was in use');
    const others = failures.filter(
      ({ method, at }) => method !== 'POST' || at < cutAt - 1000 || at > cutAt + 5000,
    );
    t.same(others, [], `only POSTs fail, from ${failures.map(({ at }) => at - cutAt)} ms after the cut`);
  }
}

t.test('a power cut only fails writes that were sent to that host', async (t) => {
  await apply({ stock: stock('1', 'b', 'c') });
  await survivesPowerCut(t, 50);
});

t.test('also after the leases have ended', async (t) => {
  const termMs = 60_000;
  await b.boot();
  await controller.exec(
    `sed -i '1i leaseTtl: ${termMs}ms' /etc/shoal/controller.yaml; systemctl restart shoal-controller`,
  );
  const areShort = async (): Promise<boolean> =>
    (await cluster.ask<NodeView[]>('node', 'ls')).every(
      ({ lease, member }) => member === 'alive' && (lease?.expiresAt ?? Infinity) <= Date.now() + termMs,
    );
  await lab.waitFor(areShort, { what: 'short leases', timeoutMs: 90_000, intervalMs: 1000 });
  await controller.powerCut();
  // KrakenD restarts for the free tier's limit.
  const hasEnded = async (host: Host): Promise<boolean> => {
    const status = 'shoal status --local';
    // One update follows another.
    const { stdout } = await host.exec(host === front ? `${status}; sleep 3; ${status}` : status, {
      check: false,
    });
    return /lease +degraded/.test(stdout) && !stdout.includes('converging');
  };
  await delay((termMs * 8) / 7);
  for (const host of cluster.nodes)
    await lab.waitFor(() => hasEnded(host), { what: 'ended leases', timeoutMs: 90_000, intervalMs: 1000 });
  // That limit is 100 requests/s for both loads together.
  await survivesPowerCut(t, 45);
});
