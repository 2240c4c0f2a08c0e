import { setTimeout as delay } from 'node:timers/promises';
import t, { type Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { makeKrakendPackages, offerKrakend } from '../../cluster/krakend.js';
import { describeLoad, type LoadReport, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';

// Load balancer, gateway, API and second API, once with KrakenD and once with nginx, each under load.
// Importing this file starts the cluster of a test.

t.setTimeout(1_200_000);
export const cluster: Cluster = await createCluster({
  nodes: ['front', 'a', 'b', 'c'],
  binds: makeKrakendPackages().binds,
});
const { lab } = cluster;
const [front, a] = cluster.nodes as [Host, Host];
t.teardown(async () => {
  const journal = 'journalctl -u "shoal-*" -o short-precise | grep -v " via " | tail -n 60';
  for (const host of t.passing() ? [] : [front, a]) t.comment((await host.exec(journal)).stdout);
  await cluster.destroy();
});
await offerKrakend(front);

/** It passes each request on with its method, repeats nothing, and exits at once on SIGTERM. */
const program = `
const { NEXT, PORT } = process.env;
http.createServer(({ method, url }, response) => {
  if (!NEXT || url === '/healthz') return response.end(os.hostname());
  const fail = (error) => response.headersSent || response.writeHead(500).end(error.code);
  http.request('http://' + NEXT + url, { method }, (next) => {
    next.toArray().then((body) => response.writeHead(next.statusCode).end(os.hostname() + ' ' + body.join('')), fail);
  }).on('error', fail).end();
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
export const api = (version: string): object =>
  application(8001, ['a', 'b'], { NEXT: call('stock'), VERSION: version });
export const stock = (version: string, ...nodes: string[]): object =>
  application(8002, nodes, { VERSION: version });
const endpoint = (method: string) => ({
  ...{ path: '/', method, timeout: '20s', outputEncoding: 'no-op' },
  backends: [{ urlPattern: '/', encoding: 'no-op', hosts: [{ text: ['http://', call('api')] }] }],
});
const gateways = ['krakend', 'nginx'];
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

/** Applies the spec with these services replaced, and returns the output. */
export async function apply(changes: Record<string, object>): Promise<string> {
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
export async function underLoad(
  t: Test,
  hosts: Host[],
  work: () => Promise<unknown>,
  requestsPerSecond = 50,
): Promise<LoadReport[]> {
  const before = await processes(...hosts);
  const loads = gateways.map((name) =>
    startLabLoad(lab, {
      targets: [`http://${front.address}`],
      requestsPerSecond,
      // With two kinds in turn, each would always reach the same instance.
      mix: (['GET', 'GET', 'POST'] as const).map((method) => ({ method, path: '/', host: `${name}.test` })),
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
