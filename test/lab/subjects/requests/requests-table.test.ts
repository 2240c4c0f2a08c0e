import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { TrafficView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureBase } from '../../machine/base.js';
import { curlClients, startChromium } from './table-clients.js';

// Each kind of request through both load balancers, on Debian 12 and 13. It compares what the clients got, what the
// application recorded, and what Shoal counted.

const skip = needs('chromium', 'curl');
if (skip) {
  t.plan(0, skip);
  process.exit();
}
t.setTimeout(1_200_000);
const layers = { lb12: await ensureBase(undefined, 'bookworm'), lb13: await ensureBase(undefined, 'trixie') };
const cluster = await createCluster({ nodes: ['lb12', 'lb13', 'kept', 'lost'], layers });
t.teardown(() => cluster.destroy());
const { lab } = cluster;
const ports = {
  haproxy: { listenPort: 80, tlsPort: 443 },
  'nginx-lb': { listenPort: 8000, tlsPort: 8443, adminPort: 9181 },
};
const balancers = Object.keys(layers).flatMap((node) =>
  Object.entries(ports).map(([blueprint, { listenPort, tlsPort }]) => {
    const { address } = lab.host(node);
    const origins = { http: `http://${address}:${listenPort}`, https: `https://${address}:${tlsPort}` };
    return { name: `${blueprint} on Debian ${node.slice(2)}`, node, blueprint, origins };
  }),
);

function release(version: string): Promise<unknown> {
  const files = { 'main.mjs': readFileSync(join(import.meta.dirname, 'recording-program.js'), 'utf8') };
  const command = ['/usr/lib/shoal/node', '/run/shoal-app/shop/main.mjs', version];
  const shop = {
    blueprint: 'app',
    nodes: ['kept', 'lost'],
    params: { package: 'base-files', command, files, port: 8080 },
  };
  const common = {
    service: 'shop',
    tlsCertificate: { certificate: 'shop' },
    tlsRedirect: false,
    readTimeout: '20s',
  };
  const edges = Object.entries(ports).map(([blueprint, own]) => [
    blueprint,
    { blueprint, nodes: Object.keys(layers), params: { ...common, ...own } },
  ]);
  const spec = {
    cluster: 'shoal',
    create: { certificates: { shop: { hosts: ['shop.example'] } } },
    // The faults below are not those of the release.
    rollout: { watch: '0s' },
    services: { shop, ...Object.fromEntries(edges) },
  };
  return cluster.apply(JSON.stringify(spec), 'release', { timeoutMs: 600_000 });
}

await release('1');
const chromiumClients = await startChromium(t, cluster.controller);
const clients = await Promise.all(
  balancers.map(async (balancer) =>
    [...curlClients(lab, balancer.origins), ...(await chromiumClients(balancer.origins))].flatMap((client) =>
      client.methods.map((method) => ({ balancer, client, method })),
    ),
  ),
);
let lastId = 0;

/** Each client sends a request of each length. The application works on it for these seconds. */
function sendAll(route: string, lengths: { short?: number; slow?: number; streaming?: number }) {
  return Object.entries(lengths).flatMap(([length, seconds]) =>
    clients.flat().map(async ({ balancer, client, method }) => {
      const id = String(++lastId);
      const { status, body, error, wasRefused } = await client.send(
        method,
        `${route}?id=${id}&length=${length}&seconds=${seconds}`,
      );
      const got = status === 200 && !body.includes('data: end') ? 'cut' : String(status);
      return {
        id,
        balancer,
        method,
        length,
        got,
        error,
        wasRefused,
        name: `${client.name}, ${length} ${method}`,
      };
    }),
  );
}

/** The application's records. A load balancer keeps its `requestId` when it retries, but a client gets a new one. */
async function deliveries() {
  const all = ['kept', 'lost'].map(async (host) => {
    const { stdout } = await lab.host(host).exec('cat /var/lib/shoal-app/shop/requests');
    return [...stdout.matchAll(/^(\d+) (.*)$/gm)].map(([, id, requestId]) => ({ host, id, requestId }));
  });
  return (await Promise.all(all)).flat();
}

type Sent = ReturnType<typeof sendAll>;
type Result = Awaited<Sent[number]> & { runs: number; sendings: number; reachedLost: boolean };

async function counted({ blueprint, node }: Result['balancer'], route: string, atLeast: number) {
  const read = async () => {
    const view = await cluster.ask<TrafficView>(
      'traffic',
      '--by',
      'route',
      '--service',
      blueprint,
      '--node',
      node,
    );
    const { requests = 0, errors = 0 } = view.groups.find(({ name }) => name.endsWith(route))?.total ?? {};
    return { requests, errors };
  };
  const options = { what: 'the counts', timeoutMs: 60_000, intervalMs: 2000 };
  await lab.waitFor(async () => (await read()).requests >= atLeast, options).catch(() => undefined);
  return read();
}

/** `isExpected` judges what a client got. */
async function compare(
  t: Test,
  route: string,
  sent: Sent,
  isExpected: (result: Result) => boolean,
): Promise<void> {
  const answers = await Promise.all(sent);
  const delivered = await deliveries();
  const results = answers.map((answer): Result => {
    const own = delivered.filter(({ id }) => id === answer.id);
    const sendings = new Set(own.map(({ requestId }) => requestId)).size;
    return { ...answer, runs: own.length, sendings, reachedLost: own.some(({ host }) => host === 'lost') };
  });
  for (const balancer of balancers) {
    const own = results.filter((result) => result.balancer === balancer);
    const those = (test: (result: Result) => boolean) =>
      own
        .filter(test)
        .map(({ name, got, runs, error = '' }) => `${name}: ${got} after ${runs} runs ${error}`);
    const none = (what: string, test: (result: Result) => boolean) =>
      t.same(those(test), [], `${balancer.name}: ${what}`);
    none('no POST is repeated', ({ method, runs }) => method === 'POST' && runs > 1);
    none('no delivered request is reported as unprocessed', ({ wasRefused, runs }) => wasRefused && runs > 0);
    none('each answer comes from the application', ({ got, runs }) => got === '200' && runs === 0);
    none('clients get what they should', (result) => !isExpected(result));
    const [answered, cut] = [
      those(({ got }) => got === '200').length,
      those(({ got }) => got === 'cut').length,
    ];
    const failed = own.length - answered - cut;
    const { requests, errors } = await counted(balancer, route, own.length);
    t.same(
      { requests, errors },
      { requests: own.length, errors: failed },
      `${balancer.name}: the counts agree`,
    );
    const apart =
      route === '/lost' ? `, ${those(({ reachedLost }) => reachedLost).length} on the lost host` : '';
    t.comment(
      `${route.slice(1)}, ${balancer.name}: clients sent ${own.length} (${failed} failed, ${cut} streams cut, ` +
        `${those(({ sendings }) => sendings > 1).length} repeated by the client); ` +
        `the application got ${those(({ runs }) => runs > 0).length} ` +
        `(${those(({ runs, sendings }) => runs > sendings).length} retried${apart}); ` +
        `Shoal counted ${requests} (${errors} errors)`,
    );
  }
}

function nginxWorkers(): Promise<string[]> {
  const command = 'pid=$(cat /run/nginx.pid); grep -ls "^PPid:.$pid$" /proc/[0-9]*/status | grep .';
  return Promise.all(Object.keys(layers).map(async (node) => (await lab.host(node).exec(command)).stdout));
}

t.test('a good release answers each request, and only cuts streams', async (t) => {
  const sent: Sent = [];
  const wave = () => sent.push(...sendAll('/release', { short: 0, slow: 14, streaming: 30 }));
  wave();
  const timer = setInterval(wave, 10_000);
  // The gate needs traffic to compare with.
  await delay(20_000);
  const before = await nginxWorkers();
  await release('2').finally(() => clearInterval(timer));
  t.same(await nginxWorkers(), before, "nginx wasn't reloaded");
  await compare(
    t,
    '/release',
    sent,
    ({ got, length, runs }) => runs === 1 && (got === '200' || (got === 'cut' && length === 'streaming')),
  );
});

const brief = { short: 0, slow: 3, streaming: 3 };

t.test('a backend that closes the connection gives a 502', (t) =>
  compare(
    t,
    '/closes',
    sendAll('/closes', brief),
    ({ got, length }) => got === (length === 'streaming' ? 'cut' : '502'),
  ),
);

t.test("a backend that hangs gives a 504, and doesn't get the request again", (t) =>
  compare(
    t,
    '/hangs',
    sendAll('/hangs', brief),
    ({ got, length, runs }) => runs === 1 && got === (length === 'streaming' ? 'cut' : '504'),
  ),
);

t.test('a lost host only fails its own requests, and HAProxy retries its GETs', async (t) => {
  const sent = [1, 2].flatMap(() => sendAll('/lost', { slow: 15, streaming: 15 }));
  const haveArrived = async () =>
    (await deliveries()).filter(({ id }) => Number(id) > lastId - sent.length).length >= sent.length;
  await lab.waitFor(haveArrived, { what: 'the requests to arrive', timeoutMs: 60_000 });
  await lab.host('lost').powerCut();
  sent.push(...sendAll('/lost', { short: 0 }));
  await Promise.all(sent);
  await lab.host('lost').boot();
  await compare(t, '/lost', sent, ({ got, length, method, balancer, runs, reachedLost }) => {
    if (got === '200') return true;
    if (got === 'cut') return length === 'streaming' && reachedLost;
    const isRetried = method === 'GET' && balancer.blueprint === 'haproxy';
    return !isRetried && /^50[24]$/.test(got) && (reachedLost || runs === 0);
  });
});
