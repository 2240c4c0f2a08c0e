import { setTimeout as delay } from 'node:timers/promises';
import t, { type Test } from 'tap';
import type { LoadReport } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';
import { api, apply, cluster, stock, underLoad } from './chain.js';
import { checkCountedCalls } from './counted-calls.js';

// Calls from KrakenD and nginx through two APIs, under 50 requests/s each: shares, releases, scaling and drains.

const [front, a, b, c] = cluster.nodes as [Host, Host, Host, Host];

async function losesNothing(t: Test, hosts: Host[], work: () => Promise<unknown>): Promise<LoadReport[]> {
  const reports = await underLoad(t, hosts, work);
  for (const { failures } of reports) t.same(failures, []);
  return reports;
}

/** The API's proxy takes turns over the requests of both gateways, so its shares only add up for both. */
async function hasEvenShares(t: Test, apis: string[], stocks: string[]): Promise<LoadReport[]> {
  const reports = await losesNothing(t, [a], () => delay(5000));
  const check = (some: LoadReport[], hop: number, nodes: string[]): void => {
    const all = some
      .flatMap(({ bodies }) => Object.entries(bodies))
      .flatMap(([body, { answers }]) => Array(answers).fill(body.split(' ')[hop]));
    const shares = nodes.map(
      (node) => (all.filter((one) => one === node).length / all.length) * nodes.length,
    );
    const isEven = shares.every((share) => Math.abs(share - 1) <= 0.2);
    t.ok(isEven, `shares of ${nodes}: ${shares.map((share) => share.toFixed(2))}`);
  };
  for (const report of reports) check([report], 0, apis);
  check(reports, 1, stocks);
  return reports;
}

let firstLoads: LoadReport[] = [];

t.test('calls are spread evenly', { bail: true }, async (t) => {
  await apply({});
  firstLoads = await hasEvenShares(t, ['a', 'b'], ['a', 'b']);
});

t.test('they are counted on their links, and each request once', async (t) => {
  const [krakend = 0, nginx = 0] = firstLoads.map(({ requests }) => requests);
  const sent = { 'krakend>api': krakend, 'nginx>api': nginx, 'api>stock': krakend + nginx };
  await checkCountedCalls(t, cluster, sent, krakend + nginx);
});

t.test('releases fail no request', async (t) => {
  let output = '';
  await losesNothing(t, [a, b], async () => (output += await apply({ stock: stock('2', 'a', 'b') })));
  await losesNothing(t, [], async () => (output += await apply({ api: api('2') })));
  t.comment(output.match(/drained after .*/g)?.join(', ') ?? output);
  t.notMatch(output, /drain is not verified|not verified that it gets requests|continuing anyway/);
  for (const host of [front, a, b]) {
    const { stdout } = await host.exec(
      `cat /var/log/shoal-proxy-*/calls.log | grep . | grep -v '"retries":"0"' | head`,
    );
    t.equal(stdout, '', `no call from ${host.name} needed a retry`);
  }
});

t.test('nor do scaling and drains', async (t) => {
  await losesNothing(t, [a, b], () => apply({ stock: stock('2', 'a', 'b', 'c') }));
  await hasEvenShares(t, ['a', 'b'], ['a', 'b', 'c']);
  await losesNothing(t, [a, b], () =>
    cluster.shoal(['node', 'drain', 'b', '--wait'], { timeoutMs: 120_000 }),
  );
  await hasEvenShares(t, ['a'], ['a', 'c']);
  await losesNothing(t, [a, b], async () => {
    await cluster.shoal(['node', 'undrain', 'b']);
    await apply({ stock: stock('2', 'b', 'c') });
  });
  t.equal(await c.mainPid('shoal-proxy-api.calls'), 0, 'only callers have a proxy');
});
