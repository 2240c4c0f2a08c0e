import { setTimeout as delay } from 'node:timers/promises';
import type { NodeView } from '@shoal/common';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { makeKrakendPackages, offerKrakend } from '../../cluster/krakend.js';
import { describeLoad, type LoadReport, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';
import { checkCountedCalls } from './counted-calls.js';

// Load balancer, gateway, API and second API, once with KrakenD and once with nginx, each under 50 requests/s.

t.setTimeout(1_200_000);
const cluster = await createCluster({ nodes: ['front', 'a', 'b', 'c'], binds: makeKrakendPackages().binds });
const { lab, controller } = cluster;
const [front, a, b, c] = cluster.nodes as [Host, Host, Host, Host];
t.teardown(async () => {
  const journal = 'journalctl -u "shoal-*" -o short-precise | grep -v " via " | tail -n 60';
  for (const host of t.passing() ? [] : [front, a]) t.comment((await host.exec(journal)).stdout);
  await cluster.destroy();
});
await offerKrakend(front);

/** It passes each request on with its method, repeats nothing, and exits at once on SIGTERM. */
const program = `
const { NEXT, PORT } = process.env;
http.createServer(async ({ method, url }, response) => {
  try {
    const next = NEXT && url !== '/healthz' && (await fetch('http://' + NEXT + url, { method }));
    const text = os.hostname() + (next ? ' ' + (await next.text()) : '');
    response.writeHead(next ? next.status : 200).end(text);
  } catch (error) {
    response.writeHead(500).end(String(error.cause));
  }
}).listen(PORT);`;
const call = (address: string) => ({ address, via: 'proxy' });
const application = (port: number, nodes: string[], environment: object) => ({
  blueprint: 'app',
  nodes,
  params: {
    ...{ package: 'base-files', command: ['/usr/lib/shoal/node', '-e', program] },
    ...{ port, healthPath: '/healthz', environment },
  },
});
const api = (version: string) => application(8001, ['a', 'b'], { NEXT: call('stock'), VERSION: version });
const stock = (version: string, ...nodes: string[]) => application(8002, nodes, { VERSION: version });
const endpoint = (method: string) => ({
  ...{ path: '/', method, timeout: '20s', outputEncoding: 'no-op' },
  backends: [{ urlPattern: '/', encoding: 'no-op', hosts: [{ text: ['http://', call('api')] }] }],
});
const gateways = ['krakend', 'nginx'];
let requestsPerSecond = 50;
const services: Record<string, object> = {
  stock: stock('1', 'a', 'b'),
  api: api('1'),
  krakend: { blueprint: 'krakend', nodes: ['front'], params: { endpoints: ['GET', 'POST'].map(endpoint) } },
  nginx: { blueprint: 'nginx', nodes: ['front'], params: { listenPort: 8081, upstreams: [call('api')] } },
  edge: {
    blueprint: 'haproxy',
    nodes: ['front'],
    params: {
      // Its own retries would hide failed calls.
      tries: 1,
      backends: { krakend: { service: 'krakend', port: 8080 }, nginx: { service: 'nginx', port: 8081 } },
      sites: gateways.map((backend) => ({ hosts: [`${backend}.test`], backend })),
    },
  },
};

async function apply(changes: typeof services): Promise<string> {
  const rollout = { gate: { observe: '0s' } };
  const spec = { cluster: 'shoal', rollout, services: Object.assign(services, changes) };
  const { stdout, stderr } = await cluster.apply(JSON.stringify(spec), 'a test', { timeoutMs: 400_000 });
  return stdout + stderr;
}

/** The processes of the gateways and their proxies, with nginx's workers, and those of the API on these hosts. */
function processes(...hosts: Host[]): Promise<unknown[]> {
  return Promise.all([
    front.exec('pgrep -af "^(nginx:|haproxy .*-Ws)"').then(({ stdout }) => stdout),
    front.mainPid('krakend'),
    ...hosts.flatMap((host) => [host.mainPid('shoal-app-api'), host.mainPid('shoal-proxy-api.calls')]),
  ]);
}

/** Runs the work under load, and checks that the callers on `front` and these hosts keep their processes. */
async function underLoad(t: Test, hosts: Host[], work: () => Promise<unknown>): Promise<LoadReport[]> {
  const before = await processes(...hosts);
  const loads = gateways.map((name) =>
    startLabLoad(lab, {
      targets: [`http://${front.address}`],
      requestsPerSecond,
      mix: (['GET', 'POST'] as const).map((method) => ({ method, path: '/', host: `${name}.test` })),
      timeoutMs: 25_000,
    }),
  );
  await delay(2000);
  const reports = await work().then(
    () => Promise.all(loads.map((load) => load.stop())),
    (thrown) => Promise.all(loads.map((load) => load.stop())).then(() => Promise.reject(thrown)),
  );
  for (const [at, report] of reports.entries()) t.comment(`${gateways[at]}: ${describeLoad(report)}`);
  t.same(await processes(...hosts), before, 'no caller has restarted or reloaded');
  return reports;
}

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

async function survivesPowerCut(t: Test): Promise<void> {
  let cutAt = 0;
  const reports = await underLoad(t, [a], async () => {
    // An API that has just started is slow, so its first requests would still be open.
    await delay(3000);
    cutAt = Date.now();
    await b.powerCut();
    await delay(15_000);
  });
  for (const { failures, bodies } of reports) {
    t.match(Object.keys(bodies).join(), /\bb\b/, 'the host was in use');
    const others = failures.filter(
      ({ method, at }) => method !== 'POST' || at < cutAt - 1000 || at > cutAt + 5000,
    );
    t.same(others, [], `only POSTs fail, from ${failures.map(({ at }) => at - cutAt)} ms after the cut`);
  }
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

t.test('a power cut only fails writes that were sent to that host', survivesPowerCut);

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
  requestsPerSecond = 45;
  await survivesPowerCut(t);
});
