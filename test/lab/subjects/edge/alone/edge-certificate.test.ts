import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { CertificateView } from '@shoal/common';
import t from 'tap';
import { startLabLoad } from '../../../cluster/load.js';
import type { Host } from '../../../machine/host.js';
import {
  assertNoFailures,
  createEdgeCluster,
  edgeSpec,
  figuresOf,
  type Pair,
  pairs,
} from '../edge-cluster.js';
import { startLabPebble } from '../edge-pebble.js';
import { ports } from '../edge-routes.js';

// A pair of haproxy and a pair of nginx-lb each get a certificate from pebble, and it is renewed under load.
// Both reach their backend by TLS, with a certificate from the cluster's CA.

const requestsPerSecond = Number(process.env['SHOAL_LAB_RATE'] ?? 500);
const openConnections = 1000;
const long = { timeoutMs: 300_000, check: false };

const cluster = await createEdgeCluster(t, { nodes: ['app1'] });
const { lab } = cluster;
const nameOf = ({ blueprint }: Pair): string => (blueprint === 'haproxy' ? 'shop' : 'store');
const hostsOf = ({ nodes }: Pair): Host[] => nodes.map((name) => lab.host(name));

const internal = { certificate: 'internal' };
const spec = edgeSpec(
  { app: { blueprint: 'app', nodes: ['app1'], params: { certificate: internal } } },
  (pair) => ({
    backends: {
      app: {
        service: 'app',
        port: ports.secure,
        tls: { serverName: 'app.internal', ca: 'cluster', clientCertificate: internal },
      },
    },
    sites: [{ hosts: [`${nameOf(pair)}.example`], backend: 'app' }],
    readyPath: '/readyz',
    // The only backend shares its cores with the 1,000 handshakes after a reload, so its own can take seconds.
    ...(pair.blueprint === 'nginx-lb' && { connectTimeout: '20s' }),
  }),
);

/** The body and the status of a request by plain HTTP. */
async function get({ address }: Host, name: string, path: string): Promise<string> {
  const curl = ['curl', '-s', '--noproxy', '*', '-w', ' %{http_code}', '-H', `Host: ${name}`];
  return (await lab.fabric.exec([...curl, `http://${address}${path}`])).stdout;
}

async function countTlsConnections(pair: Pair): Promise<number> {
  const counts = hostsOf(pair).map((host) => host.exec('ss -Htn state established sport = :443 | wc -l'));
  return (await Promise.all(counts)).reduce((sum, { stdout }) => sum + Number(stdout), 0);
}

// The CA tries the first address: that of the first load balancer of one pair, and of the second of the other.
const names = pairs.map((pair, index) => {
  const addresses = hostsOf(pair).map(({ address }) => address);
  return [`${nameOf(pair)}.example`, index === 0 ? addresses : addresses.reverse()];
});
const pebble = await startLabPebble(t, lab, Object.fromEntries(names));
const rootFile = join(t.testdir({ root: pebble.root }), 'root');
await cluster.controller.write('/root/pebble.pem', pebble.directoryCa);
await cluster.shoal(['certificate', 'add', 'internal', '--cluster', '--host', 'app.internal']);
await cluster.apply(spec, 'without certificates for clients');

for (const pair of pairs) {
  const { blueprint } = pair;
  const name = nameOf(pair);
  const hostName = `${name}.example`;
  const show = () => cluster.ask<CertificateView>('certificate', 'show', name);

  t.test(`${blueprint} verifies its backend with the cluster's CA`, async (t) => {
    for (const host of hostsOf(pair)) {
      const isServed = async () => (await get(host, hostName, '/')) === 'secure 200';
      await t.resolves(lab.waitFor(isServed, { what: `${host.name} to reach its backend` }), host.name);
    }
  });

  t.test(`one command gets a certificate from pebble for both ${blueprint}`, async (t) => {
    const began = performance.now();
    const order = `--acme --host ${hostName} --directory ${pebble.directory} --directory-ca /root/pebble.pem`;
    const command = `certificate add ${name} ${order} --agree-terms --use-in ${blueprint}`;
    const { code, stdout, stderr } = await cluster.shoal(command.split(' '), long);
    t.equal(code, 0, 'it succeeds', { stdout, stderr });
    t.comment(
      `${blueprint}, certificate ordered and in use: ${((performance.now() - began) / 1000).toFixed(1)} s`,
    );
    for (const host of hostsOf(pair)) {
      const resolve = `${hostName}:443:${host.address}`;
      const curl = ['curl', '-sS', '--noproxy', '*', '--cacert', rootFile, '--resolve', resolve];
      const answer = await lab.fabric.exec([...curl, `https://${hostName}/`]);
      t.equal(answer.stdout, 'secure', `${host.name} has a chain to pebble's root`);
    }
  });

  t.test(`${blueprint} gets a renewed certificate under load`, async (t) => {
    const old = await show();
    const load = startLabLoad(lab, {
      targets: hostsOf(pair).map(({ address }) => `https://${address}`),
      tls: { serverName: hostName, ca: pebble.root },
      requestsPerSecond,
      connections: openConnections / pair.nodes.length,
      opening: 2,
      fresh: 0.02,
      // After a reload of nginx, one machine does both sides of 1,000 handshakes.
      timeoutMs: 30_000,
      mix: [{ host: hostName, path: '/', expect: '^secure$' }],
    });
    t.teardown(() => load.stop());
    const areOpen = async () => (await countTlsConnections(pair)) >= openConnections;
    await lab.waitFor(areOpen, {
      what: `${openConnections} open connections`,
      timeoutMs: 240_000,
      intervalMs: 1000,
    });
    const { code, stdout, stderr } = await cluster.shoal(['certificate', 'renew', name], long);
    const endedAt = Date.now();
    t.equal(code, 0, 'it is renewed', { stdout, stderr });
    const renewed = await show();
    // Connections that were closed without notice only fail when they are used again.
    await delay((2000 * openConnections) / requestsPerSecond);
    const report = await load.stop();

    const [before, after] = [old, renewed].map(
      ({ chain }) => report.certificates[chain[0]?.fingerprint ?? ''],
    );
    t.not(renewed.version, old.version);
    t.ok(before && after && before.last < endedAt, 'after the command, all handshakes use it', {
      before,
      after,
      endedAt,
    });
    const seconds = (Math.max(before?.last ?? 0, after?.first ?? 0) - renewed.updatedAt) / 1000;
    t.comment(
      `${blueprint}, renewal: all new handshakes use it ${seconds.toFixed(1)} s after the controller has it`,
    );
    t.comment(
      `${blueprint}, renewal: ${report.closedConnections} of ${openConnections} connections closed; ${figuresOf(report)}`,
    );
    assertNoFailures(t, pair, report);
    if (blueprint === 'haproxy') t.equal(report.closedConnections, 0, 'all connections stay open');
  });
}

t.test('readyPath answers 503 while a load balancer is drained', async (t) => {
  const statuses = (pair: Pair) =>
    Promise.all(hostsOf(pair).map(async (host) => (await get(host, host.name, '/readyz')).slice(-3)));
  await Promise.all(
    pairs.map(async (pair) => {
      const [node = ''] = pair.nodes;
      t.same(await statuses(pair), ['200', '200'], `${pair.blueprint} before`);
      await cluster.shoal(['node', 'drain', node], { timeoutMs: 120_000 });
      t.same(await statuses(pair), ['503', '200'], `${pair.blueprint} drained`);
      await cluster.shoal(['node', 'undrain', node]);
      const isReady = async () => (await statuses(pair)).every((status) => status === '200');
      await lab.waitFor(isReady, { what: `${node} to be ready again` });
    }),
  );
});
