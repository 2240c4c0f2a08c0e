import { setTimeout as delay } from 'node:timers/promises';
import type { RevisionView, ServiceView } from '@shoal/common';
import t, { type Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { describeLoad, type LoadReport, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';
import { buildImage } from './containers-images.js';
import { ensureContainersLayers } from './containers-layer.js';
import { startRegistry } from './containers-registry.js';

// Containers behind HAProxy, scaled by a count under load, and moved when their host loses power.

const apps = ['app1', 'app2', 'app3', 'app4', 'app5'];
const moveAfterSeconds = 10;

let cluster: Cluster;
let specWith: (count: number) => string;

t.before(async () => {
  const { installed } = await ensureContainersLayers();
  const nodes = ['lb', ...apps];
  const layers = Object.fromEntries(nodes.map((name) => [name, installed]));
  cluster = await createCluster({ nodes, layers, containers: true });
  const registry = await startRegistry(cluster.lab.host('lb'));
  const { name: image } = await registry.push(await buildImage({ version: '1' }), 'web:1');
  await cluster.controller.exec(`printf %s ${registry.password} | shoal secret set registry`);
  const access = JSON.stringify({
    username: registry.username,
    password: { secret: 'registry' },
    ca: registry.ca,
  });
  const service = (count: number, params: string): string => `
    blueprint: container
    count: ${count}
    nodes: [${apps.join(', ')}]
    placement: { memory: 64MiB, moveAfter: ${moveAfterSeconds}s }
    params: { image: "${image}", registry: ${access}, healthPath: /healthz, logFormat: json, ${params} }`;
  specWith = (count) => `
cluster: shoal
services:
  web: ${service(count, 'port: 8080')}
  jobs: ${service(4, 'port: 8081, environment: { PORT: "8081" }')}
  balancer:
    blueprint: haproxy
    nodes: [lb]
    needs: [web]
    # A request to a host without power is repeated on another one before the client gives up.
    params: { service: web, backendPort: 8080, listenPort: 8000, readTimeout: 4s }
`;
  await cluster.apply(specWith(2), 'two instances');
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

/** The hosts on which a service answers, asked directly. */
async function answering(port: number): Promise<string[]> {
  const ask = async (host: Host): Promise<string[]> => {
    const answer = await cluster.lab.fetch(`http://${host.address}:${port}/healthz`).catch(() => undefined);
    return answer?.status === 200 ? [host.name] : [];
  };
  const hosts = apps.map((name) => cluster.lab.host(name)).filter(({ running }) => running);
  return (await Promise.all(hosts.map(ask))).flat();
}

/** Waits until the balancer sends requests to exactly these hosts. */
async function balancedOver(hosts: readonly string[]): Promise<void> {
  const isSo = async (): Promise<boolean> => {
    const seen = new Set<string>();
    for (let request = 0; request < 4 * apps.length; request++) {
      const { body } = await cluster.lab.fetch(`http://${cluster.lab.host('lb').address}:8000/`);
      seen.add(JSON.parse(body).host);
    }
    return [...seen].sort().join() === hosts.join();
  };
  await cluster.lab.waitFor(isSo, { what: `requests to reach ${hosts.join(', ')}`, timeoutMs: 120_000 });
}

async function underLoad(t: Test, change: () => Promise<string>): Promise<LoadReport> {
  const targets = [`http://${cluster.lab.host('lb').address}:8000`];
  const load = startLabLoad(cluster.lab, {
    targets,
    requestsPerSecond: 200,
    mix: [{ path: '/', expect: '"version":"1"' }],
  });
  await delay(2000);
  const what = await change()
    .finally(() => delay(2000))
    .catch(async (error) => {
      await load.stop();
      throw error;
    });
  const report = await load.stop();
  t.comment(`${what}: ${describeLoad(report).replaceAll('\n', '\n# ')}`);
  return report;
}

const secondsSince = (start: number): string => `${((performance.now() - start) / 1000).toFixed(1)} s`;

t.test('the plan says where and why, and refuses more instances than places', async (t) => {
  const plan = async (count: number) => {
    await cluster.controller.write('/root/plan.yaml', specWith(count));
    return cluster.shoal(['plan', '/root/plan.yaml'], { check: false });
  };
  const { stdout } = await plan(3);
  t.comment(stdout);
  t.match(stdout, /web: 3 of 3 on app\d, app\d, app\d\n +\+ app\d: /);
  const refused = await plan(6);
  t.not(refused.code, 0);
  t.match(refused.stderr, /plan.yaml:\d+:\d+: services.web.count: only 5 of 6 instances have a node/);
});

for (const [from, to] of [
  [2, 5],
  [5, 1],
  [1, 2],
] as const) {
  t.test(`count from ${from} to ${to} under 200 requests/s`, async (t) => {
    const before = await answering(8080);
    t.equal(before.length, from);
    const report = await underLoad(t, async () => {
      const start = performance.now();
      await cluster.shoal(['service', 'scale', 'web', String(to)], { timeoutMs: 600_000 });
      const took = secondsSince(start);
      const after = await answering(8080);
      t.equal(after.length, to);
      t.equal(after.filter((host) => before.includes(host)).length, Math.min(from, to), 'no instance moved');
      await balancedOver(after);
      return `count ${from} to ${to} took ${took}`;
    });
    t.equal(report.strictFailures, 0, 'no request failed');
  });
}

t.test(
  'the instances of a host without power run elsewhere, and it gives them up when it returns',
  async (t) => {
    const [web, jobs] = [await answering(8080), await answering(8081)];
    const lost = cluster.lab.host(web.find((host) => jobs.includes(host)) ?? '');
    const loss = await underLoad(t, async () => {
      await lost.powerCut();
      const start = performance.now();
      const isReplaced = async () =>
        (await answering(8080)).length === 2 && (await answering(8081)).length === 4;
      await cluster.lab.waitFor(isReplaced, { what: 'both replacements', timeoutMs: 240_000 });
      const running = secondsSince(start);
      await balancedOver(await answering(8080));
      return `power cut, moveAfter ${moveAfterSeconds} s: both instances ran elsewhere after ${running}, with requests after ${secondsSince(start)}`;
    });
    t.equal(loss.standardFailures, 0, 'requests to the lost host were repeated on the other one');
    await cluster.shoal(['rollout', 'watch'], { timeoutMs: 240_000 });
    const [newest] = await cluster.ask<RevisionView[]>('revision', 'ls');
    t.match(newest, {
      author: 'controller',
      reason: new RegExp(`moves web from ${lost.name} \\(down for more than`),
    });
    const { nodes } = await cluster.ask<ServiceView>('service', 'show', 'web');
    const replaced = await answering(8080);
    t.same(
      nodes.map(({ node }) => node),
      replaced,
    );

    const back = await underLoad(t, async () => {
      await lost.boot();
      const start = performance.now();
      const isEmpty = async () =>
        (await cluster.node(lost)).status === 'ok' && (await lost.exec('podman ps -q')).stdout === '';
      await cluster.lab.waitFor(isEmpty, { what: 'its instances to stop', timeoutMs: 240_000 });
      return `the host returned, and stopped its instances after ${secondsSince(start)}`;
    });
    t.equal(back.strictFailures, 0, 'no request failed');
    t.same(await answering(8080), replaced, 'nothing moves back');
  },
);
