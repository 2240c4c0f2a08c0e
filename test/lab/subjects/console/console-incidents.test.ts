import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { IncidentView, ServiceView, StatusView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import type { Page } from 'playwright-core';
import { type Test, t } from 'tap';
import { launchBrowser, openPage } from '../../../browser/browser.js';
import { checkLooks } from '../../../browser/looks.js';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { createAdministrator } from '../../cluster/first-run.js';
import { startLabLoad } from '../../cluster/load.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { startWebhook, type WebhookMessage } from '../../cluster/webhook.js';

// Eight faults under traffic, with the default settings of alerts. Each has a service of its own, because an incident
// that returns within a minute is the same one.

const program = readFileSync(
  join(import.meta.dirname, '../../../../lab/subjects/console/incident-app.py'),
  'utf8',
);
const apps = ['cart', 'search', 'mail', 'media', 'blog', 'shop'];
const portOf = (app: string) => 8080 + apps.indexOf(app);
const database =
  'DATABASE: { url: ["postgres://shop:", { secret: db }, "@", { address: db, via: proxy }, "/shop"] }';

const appSpec = (app: string) => `  ${app}:
    blueprint: app
    nodes: [n2, n3]
    params:
      package: python3
      command: [python3, /run/shoal-app/${app}/app.py]
      files: { app.py: ${JSON.stringify(program)} }
      port: ${portOf(app)}
      ${app === 'media' ? 'writablePaths: [/srv/uploads]\n      localBackups: false' : ''}
      environment: { NAME: ${app}, LISTEN: "${portOf(app)}", ${app === 'shop' ? database : ''} }
`;

const spec = `cluster: shoal
rollout: { nodeDeadline: 10m, strategy: all-at-once, gate: { observe: 0s } }
create:
  secrets: [db]
  certificates: { db: { hosts: [postgresql.internal] } }
services:
  db:
    blueprint: postgresql
    nodes: [d1, d2, d3]
    params: { certificate: { certificate: db }, databases: { shop: { password: { secret: db } } } }
${apps.map(appSpec).join('')}  lb:
    blueprint: haproxy
    nodes: [n1]
    params:
      backends: { ${apps.map((app) => `${app}: { service: ${app}, port: ${portOf(app)} }`).join(', ')} }
      sites: [${apps.map((app) => `{ hosts: [${app}.example], backend: ${app} }`).join(', ')}]
`;

interface Scene {
  readonly cluster: Cluster;
  readonly page: Page;
  readonly messages: () => Promise<WebhookMessage[]>;
}

interface Expected {
  readonly cause: RegExp;
  /** The service whose page must name the cause, and the node that mustn't look healthy. */
  readonly service: string;
  readonly node?: string;
  /** What the message says besides. */
  readonly details: readonly RegExp[];
}

const limits = { timeoutMs: 180_000, intervalMs: 1000 };

async function pagesName(
  t: Test,
  { page }: Scene,
  name: string,
  { cause, service, node }: Expected,
): Promise<void> {
  const open = (path: string) => page.goto(new URL(path, page.url()).href);
  const heading = page.getByRole('heading', { level: 1 });
  await open('/');
  await heading.getByText(cause).waitFor();
  await page.locator(`[data-vertex="service:${service}"][data-health=failing]:visible`).waitFor();
  await checkLooks(t, page, `incident-${name}-map`);
  await open('/services');
  await page
    .getByRole('row', { name: new RegExp(`^(failing|down|stopped) ${service} `) })
    .getByText(cause)
    .waitFor();
  await open(`/services/${service}`);
  await page.locator('.notices').getByText(cause).waitFor();
  t.notMatch(await heading.textContent(), /healthy/);
  if (name === 'errors') await checkLooks(t, page, 'incident-service');
  if (node !== undefined) {
    await open('/nodes');
    await page.getByRole('row', { name: new RegExp(`^(unhealthy|unreachable|down) .*${node} `) }).waitFor();
    if (name === 'errors') await checkLooks(t, page, 'incident-nodes');
    await open(`/nodes/${node}`);
    await page.getByRole('link', { name: cause }).waitFor();
  }
  await open('/alerts');
  const link = page.getByRole('row', { name: /^open/ }).getByRole('link', { name: cause });
  await link.waitFor();
  if (name === 'balancer') await checkLooks(t, page, 'incident-list');
  await link.click();
  await heading.getByText(cause).waitFor();
  await checkLooks(t, page, `incident-${name}`);
}

/** Causes a fault, and checks the webhook, the commands and the pages. */
async function isNamed(
  t: Test,
  scene: Scene,
  name: string,
  expected: Expected,
  breakIt: () => Promise<unknown>,
): Promise<void> {
  const { cluster, messages } = scene;
  const began = Date.now();
  await breakIt();
  const problems = async () =>
    (await messages())
      .flatMap(({ at, alerts }) => (at < began ? [] : alerts))
      .filter(({ status, severity }) => status === 'active' && severity === 'critical');
  const { text, actions } = await cluster.lab.waitFor(async () => (await problems())[0], {
    what: 'a message',
    ...limits,
  });
  t.comment(`after ${Math.round((Date.now() - began) / 1000)} s: ${text}`);
  for (const part of [expected.cause, ...expected.details]) t.match(text, part);
  t.match(
    /^cause +(.*)/m.exec((await cluster.shoal(['status'])).stdout)?.[1],
    expected.cause,
    'shoal status',
  );
  const { stdout } = await cluster.shoal(actions[0]?.command.split(' ').slice(1) ?? []);
  t.comment(stdout);
  t.match(/^cause +(.*)/m.exec(stdout)?.[1], expected.cause, 'shoal incident show');
  await pagesName(t, scene, name, expected);
  const others = (await problems()).filter((alert) => !expected.cause.test(alert.text));
  t.same(
    others.map((alert) => alert.text),
    [],
    'no other problem is sent',
  );
}

async function recovers({ cluster }: Scene): Promise<void> {
  const isWell = async () => {
    const { causes = [] } = await cluster.ask<StatusView>('status');
    // A busy machine can make a service slow.
    const left = causes.filter(({ code }) => code !== 'instances-slow' && code !== 'latency-high');
    if (left.length > 0) throw new Error(JSON.stringify(left));
    return true;
  };
  await cluster.lab.waitFor(isWell, { what: 'the end of the fault', ...limits });
}

async function start(t: Test): Promise<Scene & { readonly problems: readonly string[] }> {
  const layer = await ensurePostgresqlLayers();
  const nodes = ['n1', 'n2', 'n3', 'd1', 'd2', 'd3'];
  const cluster = await createCluster({
    nodes,
    layers: Object.fromEntries(nodes.map((node) => [node, layer])),
    volumes: { n3: '/srv/uploads' },
  });
  t.teardown(() => cluster.destroy());
  for (const node of ['n2', 'n3'])
    await cluster.lab.host(node).exec('mkdir -p /srv/faults /srv/uploads; chmod 777 /srv/uploads');
  await cluster.apply(spec, 'The first version', { timeoutMs: 900_000 });
  const messages = await startWebhook(cluster);
  const load = startLabLoad(cluster.lab, {
    targets: [`http://${cluster.lab.host('n1').address}`],
    requestsPerSecond: 24,
    mix: apps.map((app) => ({ host: `${app}.example`, path: '/work', weight: 1 })),
  });
  t.teardown(() => load.stop());
  const { page, problems } = await openPage(await launchBrowser(t));
  await createAdministrator(t, page, cluster.controller);
  return { cluster, page, problems, messages };
}

const timeout = 2_900_000;
t.setTimeout(timeout);
t.test('pages, commands and webhook name one cause', { skip: needs('chromium'), timeout }, async (t) => {
  const scene = await start(t);
  const { cluster, page, messages } = scene;
  const host = (name: string) => cluster.lab.host(name);
  const setFault = (node: string, app: string, fault: string) =>
    host(node).exec(`echo ${fault} > /srv/faults/${app}`);
  const step = (name: string, run: (t: Test) => Promise<unknown>) =>
    t.test(name, { timeout: 600_000 }, async (t) => {
      await recovers(scene);
      await run(t);
    });

  await step('a backend that answers with errors', async (t) => {
    const details = [
      /Visitors get errors/,
      /100 % of its requests fail/,
      /New in its log: KeyError: 'price'/,
    ];
    const expected = {
      cause: /Service cart answers with errors on n3/,
      service: 'cart',
      node: 'n3',
      details,
    };
    t.teardown(() => setFault('n3', 'cart', ''));
    await isNamed(t, scene, 'errors', expected, () => setFault('n3', 'cart', 'bug'));
    t.match((await cluster.shoal(['events', '--service', 'cart'])).stdout, expected.cause);
  });

  await step('a frozen backend', async (t) => {
    const pid = await host('n2').mainPid('shoal-app-search');
    t.teardown(() => host('n2').thaw(pid));
    const expected = { cause: /Service search .* on n2/, service: 'search', node: 'n2', details: [] };
    await isNamed(t, scene, 'frozen', expected, () => host('n2').freeze(pid));
  });

  await step('a refused connection', async (t) => {
    const details = [
      /The firewall of (cart|blog) refuses/,
      /New in its log: (ConnectionRefused|Timeout)Error/,
    ];
    const expected = {
      cause: /Service mail answers with errors on n2/,
      service: 'mail',
      node: 'n2',
      details,
    };
    t.teardown(() => setFault('n2', 'mail', ''));
    await isNamed(t, scene, 'refused', expected, () =>
      setFault('n2', 'mail', `connect ${host('n3').address} ${portOf('blog')}`),
    );
  });

  await step('a full disk', async (t) => {
    const details = [/The disk .* of n3 is 100 % full/, /No space left on device/];
    const expected = {
      cause: /Service media answers with errors on n3/,
      service: 'media',
      node: 'n3',
      details,
    };
    t.teardown(() => Promise.all([setFault('n3', 'media', ''), host('n3').volume?.fill(false)]));
    await host('n3').volume?.fill(true);
    await isNamed(t, scene, 'disk', expected, () => setFault('n3', 'media', 'write'));
  });

  await step('a process that crashes at each start', async (t) => {
    const details = [/the license file is missing/];
    const expected = { cause: /Service blog is unhealthy on n2/, service: 'blog', node: 'n2', details };
    t.teardown(() =>
      host('n2').exec('rm /srv/faults/blog; systemctl reset-failed; systemctl restart shoal-app-blog'),
    );
    await setFault('n2', 'blog', 'crash');
    await isNamed(t, scene, 'crash', expected, () =>
      host('n2').exec('systemctl kill -s KILL shoal-app-blog'),
    );
  });

  await step('a lost primary', async (t) => {
    const node =
      (await cluster.ask<ServiceView>('service', 'show', 'db')).nodes.find(({ primary }) => primary)?.node ??
      '';
    const expected = {
      cause: new RegExp(`Node ${node} is (down|unreachable)`),
      service: 'db',
      node,
      details: [],
    };
    t.teardown(() => host(node).boot());
    await isNamed(t, scene, 'primary', expected, () => host(node).powerCut());
  });

  await step('a service that an operator has stopped while it is used', async (t) => {
    const expected = {
      cause: /Service shop is stopped/,
      service: 'shop',
      details: [/can't use shop.example/],
    };
    const control = (...args: string[]) => cluster.shoal(['service', ...args], { timeoutMs: 300_000 });
    t.teardown(() => control('start', 'shop'));
    await isNamed(t, scene, 'stopped', expected, () => control('stop', 'shop', '--yes'));
  });

  await step('a lost load balancer', async (t) => {
    const expected = {
      cause: /Node n1 is (down|unreachable)/,
      service: 'lb',
      node: 'n1',
      details: [/Visitors can't use/],
    };
    await isNamed(t, scene, 'balancer', expected, () => host('n1').powerCut());
    await page.goto(new URL('/', page.url()).href);
    await page.locator('[data-vertex="entry:lb:shop.example"][data-down]').waitFor();
    t.notMatch(await page.locator('.map').textContent(), /0% errors/);
  });

  await t.test('an incident that has ended has its duration and its peak', async (t) => {
    const first = (await cluster.ask<IncidentView[]>('incident', 'ls')).findLast(
      ({ service }) => service === 'cart',
    );
    t.match(first, { peak: /^At the peak, 100 % of its requests failed/, endedAt: Number });
    const ends = (await messages())
      .flatMap(({ text }) => text.split('\n'))
      .filter((line) => line.startsWith('Resolved'));
    t.comment(ends.join('\n'));
    t.match(
      ends.find((line) => line.includes('cart')),
      /^Resolved after \d+ (s|min): Service cart answers .* At the peak, 100 %/,
    );
    t.comment((await cluster.shoal(['incident', 'ls'])).stdout);
    await page.goto(new URL(`/incidents/${first?.id}`, page.url()).href);
    await page.getByText('At the peak, 100 %').waitFor();
    await checkLooks(t, page, 'incident-ended');
  });
  t.same(scene.problems, []);
});
