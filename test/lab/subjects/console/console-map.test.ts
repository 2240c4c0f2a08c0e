import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TopologyView, TrafficView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import type { Locator, Page } from 'playwright-core';
import { type Test, t } from 'tap';
import { launchBrowser, openPage } from '../../../browser/browser.js';
import { checkLooks } from '../../../browser/looks.js';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { createAdministrator } from '../../cluster/first-run.js';
import { startLabLoad } from '../../cluster/load.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';

// The map in Chromium under traffic: a frozen backend, a stopped database, a power cut and a bad release.

const program = readFileSync(
  join(import.meta.dirname, '../../../../lab/subjects/console/map-shop.py'),
  'utf8',
);

const spec = (version: number) => `cluster: shoal
rollout: { nodeDeadline: 10m${version === 1 ? ', strategy: all-at-once, gate: { observe: 0s }' : ''} }
create:
  secrets: [db]
  certificates: { db: { hosts: [postgresql.internal] } }
services:
  db:
    blueprint: postgresql
    nodes: [n1]
    params: { certificate: { certificate: db }, databases: { shop: { password: { secret: db } } } }
  shop:
    blueprint: app
    nodes: [n2, n3]
    params:
      package: python3
      command: [python3, /run/shoal-app/shop/shop.py]
      files: { shop.py: ${JSON.stringify(program)} }
      port: 8080
      environment:
        VERSION: "${version}"
        DATABASE: { url: ["postgres://shop:", { secret: db }, "@", { address: db, via: proxy }, "/shop"] }
  docs: { blueprint: nginx, nodes: [n2], params: { port: 8081, body: hello } }
  lb:
    blueprint: haproxy
    nodes: [n1]
    params:
      backends: { shop: { service: shop, port: 8080 }, docs: { service: docs, port: 8081 } }
      sites: [{ hosts: [shop.example], backend: shop }, { hosts: [docs.example], backend: docs }]
`;

interface Scene {
  readonly cluster: Cluster;
  readonly page: Page;
}

interface Expected {
  readonly headline: RegExp;
  /** The only service that the map blames. */
  readonly service: string;
  /** The beginning of the logs' query, and one of their lines. */
  readonly logs: readonly [query: string, line: RegExp];
}

const topology = (page: Page) =>
  page.evaluate<TopologyView>("fetch('/api/v1/topology').then((reply) => reply.json())");

/** Prints each headline on the way. */
async function headlineBecomes(t: Test, { cluster, page }: Scene, wanted: RegExp): Promise<void> {
  const began = performance.now();
  let last = '';
  const matches = async () => {
    const text = (await page.getByRole('heading', { level: 1 }).textContent()) ?? '';
    if (text !== last) t.comment(`after ${Math.round((performance.now() - began) / 1000)} s: ${text}`);
    last = text;
    return wanted.test(text);
  };
  await cluster.lab.waitFor(matches, { what: `the headline ${wanted}`, timeoutMs: 180_000, intervalMs: 500 });
}

async function isOnFirstScreen({ cluster, page }: Scene, locator: Locator): Promise<boolean> {
  const { x, y, width, height } = await cluster.lab.waitFor(() => locator.first().boundingBox(), {
    what: `${locator}`,
  });
  const screen = page.viewportSize() ?? { width: 0, height: 0 };
  return x >= 0 && y >= 0 && x + width <= screen.width && y + height <= screen.height;
}

async function showsCause(
  t: Test,
  scene: Scene,
  name: string,
  { headline, service, logs }: Expected,
): Promise<void> {
  const { cluster, page } = scene;
  await headlineBecomes(t, scene, headline);
  const blamed = async () => {
    const { faults } = await topology(page);
    if (faults.flatMap(({ vertices }) => vertices).join() === `service:${service}`) return faults;
    throw new Error(JSON.stringify(faults));
  };
  const [fault] = await cluster.lab.waitFor(blamed, {
    what: 'one cause',
    timeoutMs: 90_000,
    intervalMs: 1000,
  });
  t.comment(fault?.notice.text);
  const vertex = page.locator(`[data-vertex="service:${service}"][data-health=failing]:visible`);
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    t.ok(
      await isOnFirstScreen(scene, page.getByRole('heading', { level: 1, name: headline })),
      `the headline at ${width} px`,
    );
    t.ok(await isOnFirstScreen(scene, vertex), `the map at ${width} px`);
  }
  await checkLooks(t, page, `map-${name}`);
  t.match(/^cause +(.*)/m.exec((await cluster.shoal(['status'])).stdout)?.[1], headline, 'shoal status');
  await vertex
    .getByRole('link', { name: /Open the logs/ })
    .first()
    .click();
  await page.getByText(logs[1]).first().waitFor();
  t.match(page.url(), `/logs?${logs[0]}`);
  await page.goBack();
}

async function recovers({ cluster, page }: Scene): Promise<void> {
  const isHealthy = async () => {
    const { vertices, faults } = await topology(page);
    if (vertices.every(({ health }) => health === 'healthy')) return true;
    throw new Error(JSON.stringify(faults));
  };
  await cluster.lab.waitFor(isHealthy, { what: 'a healthy map', timeoutMs: 180_000, intervalMs: 1000 });
}

async function start(t: Test): Promise<Scene & { readonly problems: readonly string[] }> {
  const layer = await ensurePostgresqlLayers();
  const cluster = await createCluster({
    nodes: ['n1', 'n2', 'n3'],
    layers: { n1: layer, n2: layer, n3: layer },
  });
  t.teardown(() => cluster.destroy());
  await cluster.apply(spec(1), 'The first version', { timeoutMs: 900_000 });
  const load = startLabLoad(cluster.lab, {
    targets: [`http://${cluster.lab.host('n1').address}`],
    requestsPerSecond: 10,
    mix: [
      { host: 'shop.example', path: '/orders', weight: 3 },
      { host: 'docs.example', path: '/', weight: 2 },
    ],
  });
  t.teardown(() => load.stop());
  const { page, problems } = await openPage(await launchBrowser(t));
  await createAdministrator(t, page, cluster.controller);
  return { cluster, page, problems };
}

async function showsTraffic(t: Test, scene: Scene): Promise<void> {
  const { cluster, page } = scene;
  const busy = async () => {
    const view = await topology(page);
    return view.edges.every(({ kind, traffic }) => kind !== 'http' || (traffic?.requests ?? 0) >= 50)
      ? view
      : undefined;
  };
  const { edges, vertices } = await cluster.lab.waitFor(busy, {
    what: 'requests',
    timeoutMs: 120_000,
    intervalMs: 1000,
  });
  t.same(
    edges.map(({ from, to, traffic }) => [from, to, traffic?.p95 != null]),
    [
      ['entry:lb:docs.example', 'service:lb', true],
      ['entry:lb:shop.example', 'service:lb', true],
      ['service:lb', 'service:shop', true],
      ['service:lb', 'service:docs', true],
      ['service:shop', 'service:db', false],
    ],
  );
  t.match(
    vertices.find(({ name }) => name === 'db'),
    { kind: 'database', instances: [{ node: 'n1', primary: true }] },
  );
  const traffic = async (...args: string[]) => (await cluster.ask<TrafficView>('traffic', ...args)).groups;
  t.match(await traffic('--entry-only'), { length: 1, 0: { name: 'lb' } });
  t.same((await traffic('--by', 'backend')).map(({ service, node }) => `${service} ${node}`).sort(), [
    'docs n2',
    'shop n2',
    'shop n3',
  ]);
  await recovers(scene);
  await checkLooks(t, page, 'map-healthy');
}

t.setTimeout(1_500_000);
t.test('the first screen names the cause', { skip: needs('chromium'), timeout: 1_500_000 }, async (t) => {
  const scene = await start(t);
  const { cluster, page } = scene;
  const n3 = cluster.lab.host('n3');
  const step = (name: string, run: (t: Test) => Promise<void>) =>
    t.test(name, { bail: true, timeout: 600_000 }, run);

  await step('without a fault', (t) => showsTraffic(t, scene));

  await step('a frozen backend', async (t) => {
    const pid = await n3.mainPid('shoal-app-shop');
    await n3.freeze(pid);
    await showsCause(t, scene, 'frozen', {
      headline: /^Service shop .* on n3/,
      service: 'shop',
      logs: ['node=n3&service=shop', /the shop is open/],
    });
    await n3.thaw(pid);
    await recovers(scene);
  });

  await step('a database that is stopped on its host', async (t) => {
    const n1 = cluster.lab.host('n1');
    await n1.exec('systemctl stop postgresql-db');
    await showsCause(t, scene, 'database', {
      headline: /^Database db /,
      service: 'db',
      logs: ['node=n1&service=db', /shut/],
    });
    const { vertices } = await topology(page);
    t.same(
      vertices.filter(({ health }) => health === 'healthy').map(({ name }) => name),
      ['docs.example', 'docs'],
    );
    await n1.exec('systemctl start postgresql-db');
    await headlineBecomes(t, scene, /^(?!Database db )/);
    await recovers(scene);
  });

  await step('a node without power', async (t) => {
    // The page loads 200 lines, and the earlier faults can have logged more.
    await cluster.lab.fetch(`http://${n3.address}:8080/log`);
    const hasArrived = async () =>
      (await cluster.shoal(['logs', '--node', 'n3'])).stdout.includes('the last line');
    await cluster.lab.waitFor(hasArrived, { what: 'the last line', timeoutMs: 60_000, intervalMs: 1000 });
    await n3.powerCut();
    await showsCause(t, scene, 'node', {
      headline: /^Node n3 is (down|unreachable)/,
      service: 'shop',
      logs: ['node=n3', /the last line/],
    });
    await n3.boot();
    await recovers(scene);
  });

  await step('a bad version', async (t) => {
    // The gate compares with the time before, which must not have the errors of the earlier faults.
    const isCalm = async () => (await topology(page)).edges.every(({ traffic }) => !traffic?.errors);
    await cluster.lab.waitFor(isCalm, {
      what: 'a minute without errors',
      timeoutMs: 180_000,
      intervalMs: 1000,
    });
    const headline = /^Revision 2 of shop failed and was rolled back/;
    const reason = '<img src=x onerror=alert(1)>';
    await Promise.all([
      cluster.apply(spec(2), reason, { check: false }),
      headlineBecomes(t, scene, headline),
    ]);
    await showsCause(t, scene, 'release', {
      headline,
      service: 'shop',
      logs: ['node=n', /relation "<b>orders<\/b>" does not exist/],
    });
    await page.getByText(reason).first().waitFor();
  });

  await step('an operator stops the database, and both causes show', async (t) => {
    await cluster.shoal(['service', 'stop', 'db', '--yes'], { timeoutMs: 180_000 });
    await headlineBecomes(t, scene, /^Database db is stopped/);
    t.ok(await isOnFirstScreen(scene, page.getByText(/Revision 2 of shop failed/)));
    await checkLooks(t, page, 'map-two-faults');
  });
  t.same(scene.problems, []);
});
