import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { ended, prepareDemo, run, startAgent, startDemo, temporaryDirectory } from '../demo.js';

// Visitors load a page and its hashed script through both load balancers, while real agents release new versions.

t.setTimeout(900_000);
const options = { skip: needs('haproxy', 'nginx'), timeout: 800_000 };
const network = await ownNetwork('127.163');

/** A single-page application that starts slowly, and exits at once on SIGTERM. */
const blueprint = `name: shop
version: 1.0.0
description: A shop
parameters:
  release: { type: string, description: Its version }
  port: { type: integer, default: 9000, description: Its port }
steps:
  - id: program
    type: file
    path: "{{ service.directory }}/shop.cjs"
    notify: restart
    content: |
      const script = '/app-{{ params.release }}.js';
      const server = require('http').createServer(({ url }, response) => {
        const status = script.includes('broken') ? 500 : 200;
        response.writeHead(status, { 'content-type': url === script ? 'text/javascript' : 'text/html' });
        setTimeout(() => response.end(url === script ? 'run()' : '<script src="' + script + '"></script>'), 50);
      });
      setTimeout(() => server.listen({{ params.port }}, '{{ node.address }}'), 4000);
  - { id: run, type: service }
process: { command: ["{{ nodeBinary }}", "{{ service.directory }}/shop.cjs"] }
health: { url: "tcp://{{ node.address }}:{{ params.port }}" }
drain: { settle: 5s }
`;

async function withBlueprint(cwd: string): Promise<string> {
  await mkdir(join(cwd, 'blueprints/shop'), { recursive: true });
  await writeFile(join(cwd, 'blueprints/shop/blueprint.yaml'), blueprint);
  return join(cwd, 'blueprints');
}

function spec(
  release: string,
  nodes: readonly string[],
  balancers: Readonly<Record<string, string[]>>,
): string {
  const params = { service: 'shop', listenOn: 'node', listenPort: 8080 };
  const edges = Object.entries(balancers).map(([name, nodes]) => [name, { blueprint: name, nodes, params }]);
  const services = { shop: { blueprint: 'shop', nodes, params: { release } }, ...Object.fromEntries(edges) };
  return JSON.stringify({ cluster: 'demo', services });
}

/** The release that the visitor got, or what went wrong. */
async function visit(node: number, method = 'GET'): Promise<string> {
  const load = (path: string, method: string): Promise<string> =>
    fetch(`http://${network}.${node}:8080${path}`, { method, headers: { connection: 'close' } }).then(
      (response) => (response.ok ? response.text() : `status ${response.status}`),
      (error: Error) => String(error.cause),
    );
  const page = await load('/', method);
  const [path, release] = /\/app-(\w+)\.js/.exec(page) ?? [];
  if (path === undefined || release === undefined) return `node-${node}: ${method} / got ${page}`;
  await pause(300);
  const script = await load(path, 'GET');
  return script === 'run()' ? release : `node-${node}: ${path} got ${script}`;
}

/** The distinct results of the visits during the work. They stay below the free tier's limit. */
async function visitsDuring(nodes: readonly number[], work: () => Promise<unknown>): Promise<string[]> {
  const visits: Promise<string>[] = [];
  const arrive = () => visits.push(...nodes.map((node) => visit(node, visits.length % 5 ? 'GET' : 'POST')));
  const begun = Date.now();
  const timer = setInterval(arrive, 200);
  await work().finally(() => clearInterval(timer));
  t.comment(`${visits.length} visits in ${Date.now() - begun} ms`);
  return [...new Set(await Promise.all(visits))].sort();
}

t.test('no visit fails in a cluster', { ...options }, async (t) => {
  const cwd = await temporaryDirectory(t);
  const [one, three] = [['node-1'], ['node-1', 'node-2', 'node-3']];
  const balancers = { haproxy: ['node-1', 'node-3'], 'nginx-lb': ['node-2'] };
  await prepareDemo(cwd, {
    network,
    blueprints: await withBlueprint(cwd),
    spec: spec('a1b2c3d1', one, balancers),
  });
  await startDemo(t, cwd, network);
  const during = (code: number, ...args: string[]) =>
    visitsDuring([1, 2, 3], async () => {
      const { child, output } = run(t, cwd, ...args);
      if (!t.equal(await ended(child), code, args.join(' '))) t.comment(output());
    });
  const release = async (name: string, nodes: readonly string[], code = 0) => {
    await writeFile(join(cwd, 'spec.yaml'), spec(name, nodes, balancers));
    return during(code, 'apply', 'spec.yaml');
  };
  for (const node of [1, 2, 3]) await until('the shop', async () => (await visit(node)) === 'a1b2c3d1');
  t.same(await release('a1b2c3d2', one), ['a1b2c3d1', 'a1b2c3d2'], 'a release on one instance');
  t.same(await release('broken', one, 7), ['a1b2c3d2'], 'a broken release and its rollback');
  t.same(await during(0, 'service', 'restart', 'shop'), ['a1b2c3d2'], 'a restart');
  t.same(await release('a1b2c3d2', three), ['a1b2c3d2'], 'more instances');
  t.same(await release('a1b2c3d3', three), ['a1b2c3d2', 'a1b2c3d3'], 'a release on three instances');
});

t.test('nor on a standalone host', { ...options }, async (t) => {
  const cwd = await temporaryDirectory(t);
  const config = {
    node: { name: 'alone' },
    dataDir: join(cwd, 'data'),
    supervisor: 'process',
    gossip: { listen: `${network}.9:9896` },
    metrics: { listen: `${network}.9:9899` },
    blueprints: [await withBlueprint(cwd)],
    standalone: { spec: join(cwd, 'spec.yaml') },
  };
  const write = (release: string) =>
    writeFile(config.standalone.spec, spec(release, ['alone'], { 'nginx-lb': ['alone'] }));
  const serves = (release: string) => until(release, async () => (await visit(9)) === release);
  await writeFile(join(cwd, 'agent.yaml'), JSON.stringify(config));
  await write('first');
  const { child, started } = startAgent(cwd, join(cwd, 'agent.yaml'));
  t.teardown(() => child.kill() && ended(child));
  let log = '';
  child.stdout?.on('data', (text) => (log += text));
  await started;
  await until('the load balancer to follow the shop', () => log.split('configuration applied').length > 2);
  await serves('first');
  t.same(await visitsDuring([9], () => write('second').then(() => serves('second'))), ['first', 'second']);
});
