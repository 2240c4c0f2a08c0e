import { join } from 'node:path';
import { TestAuthority } from '@shoal/controller/testing/openssl';
import t from 'tap';
import { startLoadProgram } from '../../../../load/start-load.js';
import { type Load, startLabLoad } from '../../../cluster/load.js';
import {
  assertNoFailures,
  copyToController,
  createEdgeCluster,
  edgeSpec,
  figuresOf,
  type Pair,
  pairs,
} from '../edge-cluster.js';
import { changes, hostNames, ports, routing } from '../edge-routes.js';
import type { StreamOptions } from '../edge-streams-program.js';

// Ten sites on a pair of haproxy, then on a pair of nginx-lb. Each route is changed once, under load. The
// identity server is a stand-in: it answers 401 when a session reaches the wrong node.
// SHOAL_LAB_RATE sets the requests per second.

const requestsPerSecond = Number(process.env['SHOAL_LAB_RATE'] ?? 500);

const cluster = await createEdgeCluster(t, { nodes: ['app1', 'app2', 'app3'], spares: ['outside'] });
const { lab } = cluster;
const outside = lab.host('outside');
const ca = new TestAuthority(t.testdir());

const web = (name: string, node: string) => ({
  blueprint: 'nginx',
  nodes: [node],
  params: {
    port: ports.web,
    workerProcesses: '1',
    extraConfig: `location /app/ { return 200 "${name} $host$uri"; }`,
  },
});
const services = {
  shop: web('shop', 'app1'),
  blog: web('blog', 'app2'),
  docs: web('docs', 'app3'),
  app: { blueprint: 'app', nodes: ['app1', 'app2'] },
};
/** The number of changes that each pair has got. */
const made = new Map<Pair, number>();
const spec = (): string =>
  edgeSpec(services, (pair) => {
    const { sites, ...rest } = routing(made.get(pair) ?? 0, outside.address);
    return {
      ...rest,
      sites: sites.map((site) => ({ ...site, tls: { certificate: 'sites' } })),
      tlsRedirect: false,
    };
  });

async function startExternalServer(): Promise<void> {
  const listen = ports.legacy.map((port) => `listen ${port};`).join(' ');
  await outside.write(
    '/etc/nginx/conf.d/legacy.conf',
    `server { ${listen} return 200 "legacy $server_port"; }\n`,
  );
  await outside.install('nginx');
  await outside.exec('systemctl start nginx');
}

/** Waits until a load balancer reaches every service, and both nodes of the identity server. */
async function untilServing(address: string): Promise<void> {
  const get = (site: string, path: string): string =>
    `curl -sf --noproxy '*' -H 'Host: ${site}.example' http://${address}${path}`;
  const pages = ['shop', 'blog', 'docs'].map((site) => get(site, '/app/')).join(' && ');
  await lab.waitFor(() => lab.fabric.exec(pages), { what: `${address} to reach the web applications` });
  const nodes = new Set<string>();
  const hasBoth = async (): Promise<boolean> => {
    const { stdout } = await lab.fabric.exec(`${get('login', '/identity')} -i`);
    return nodes.add(/^node: (\w+)/im.exec(stdout)?.[1] ?? '').size === 2;
  };
  await lab.waitFor(hasBoth, { what: `${address} to reach both identity nodes` });
}

ca.issue('sites', { hosts: hostNames });
const files = await copyToController(cluster, ca, 'sites.pem sites.key intermediate.pem root.pem');
await cluster.shoal(['certificate', 'add', 'sites', ...files]);
await Promise.all([cluster.apply(spec(), 'ten sites'), startExternalServer()]);
await Promise.all(pairs.flatMap(({ nodes }) => nodes.map((name) => untilServing(lab.host(name).address))));

const mix = changes.flatMap(({ request, before, after }) =>
  request === undefined ? [] : [{ ...request, expect: `^(${before}|${after})$` }],
);

function startLoads(pair: Pair): Record<'requests' | 'streams', Load> {
  const addresses = pair.nodes.map((name) => lab.host(name).address);
  const streams: StreamOptions = { addresses, ca: ca.text('root.pem') };
  return {
    streams: startLoadProgram(
      join(import.meta.dirname, '../edge-streams-program.js'),
      streams,
      lab.fabric.enter(),
    ),
    requests: startLabLoad(lab, {
      targets: addresses.flatMap((address) => [`http://${address}`, `https://${address}`]),
      tls: { serverName: 'shop.example', ca: streams.ca },
      requestsPerSecond,
      opening: 2,
      fresh: 0.04,
      mix,
    }),
  };
}

/** Returns when each change had been applied, in ms since the epoch. */
async function changeEachRoute(pair: Pair): Promise<number[]> {
  const appliedAt: number[] = [];
  for (const { site, what } of changes) {
    made.set(pair, appliedAt.length + 1);
    await cluster.apply(spec(), `${site}: ${what}`);
    appliedAt.push(Date.now());
  }
  return appliedAt;
}

for (const pair of pairs) {
  t.test(`${pair.blueprint}: every change takes effect, and nothing fails`, async (t) => {
    const loads = startLoads(pair);
    t.teardown(() => Promise.all([loads.requests.stop(), loads.streams.stop()]));
    const appliedAt = await changeEachRoute(pair);
    const [requests, streams] = await Promise.all([loads.requests.stop(), loads.streams.stop()]);
    t.comment(`${pair.blueprint}, ten sites, ${changes.length} changes: ${figuresOf(requests)}`);
    t.comment(
      `${pair.blueprint}, WebSockets, gRPC and TCP: ${streams.requests} messages, ${streams.strictFailures} failed`,
    );
    t.ok(requests.requests >= requests.seconds * requestsPerSecond * 0.95, 'the load was constant');
    assertNoFailures(t, pair, requests);
    t.same(streams.failures, [], 'no message failed');
    const answers = { ...requests.bodies, ...streams.bodies };
    for (const [index, { site, what, request, before, after }] of changes.entries()) {
      const [old, changed] = [answers[before], answers[after]];
      const applied = appliedAt[index] ?? 0;
      t.ok(old && changed && old.last < applied, `${site}: ${what}, on both nodes`, {
        old,
        changed,
        applied,
      });
      if (request !== undefined) continue;
      t.ok(answers[`open: ${before}`] && !answers[`open: ${after}`], `${site}: open connections were kept`);
    }
  });
}
