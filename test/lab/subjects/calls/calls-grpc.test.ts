import { execFileSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import type { RolloutView, TrafficView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';
import type { Results } from './grpc-client-program.js';

// A gRPC server in JavaScript and one in Go behind each of haproxy, nginx-lb and a local proxy, with default settings.
// A client keeps making single calls, reading short streams, and holding two endless ones.

t.setTimeout(1_800_000);
const repository = join(import.meta.dirname, '../../../../..');
const compile = join(repository, 'scripts/programs/grpc-server.mjs');
const goServer = execFileSync(process.execPath, [compile], { encoding: 'utf8' }).trim();
const cluster = await createCluster({
  nodes: ['front', 'web1', 'web2'],
  binds: { '/opt/repository': repository, '/opt/go': dirname(goServer) },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const [front] = cluster.nodes as [Host];

const node = (program: string) => [
  '/usr/lib/shoal/node',
  `/opt/repository/test/dist/lab/subjects/calls/${program}.js`,
];
const commands = { js: node('grpc-server-program'), go: [goServer.replace(dirname(goServer), '/opt/go')] };
const servers = ['haproxy', 'nginx', 'proxy']
  .flatMap((way) =>
    Object.entries(commands).map(([language, command]) => ({ name: `${language}${way}`, way, command })),
  )
  .map((server, index) => ({ ...server, port: 9000 + index }));
const names = servers.map(({ name }) => name);

function balancer(blueprint: string, way: string, params: object) {
  const paths = servers
    .filter((server) => server.way === way)
    .map(({ name, port }) => ({ path: `/${name}.Stock`, service: name, port }));
  const first = { service: paths[0]?.service, backendPort: paths[0]?.port };
  return { blueprint, nodes: ['front'], params: { ...first, paths: paths.slice(1), ...params } };
}

const addresses: Record<string, string> = { haproxy: `${front.address}:8080`, nginx: `${front.address}:443` };
const targets = servers.map(({ name, way }) => [
  `TARGET_${name}`,
  addresses[way] ?? { address: name, via: 'proxy' },
]);
const app = (nodes: string[], params: object) => ({
  blueprint: 'app',
  nodes,
  params: { package: 'base-files', ...params },
});
/** Without a library, it gives each method the same answer, also the health check. */
const bare = `require('node:http2').createServer().on('sessionError', () => {}).on('stream', (call) => {
  const headers = { ':status': 200, 'content-type': 'application/grpc' };
  call.on('error', () => {}).resume();
  if (process.env.FAULT) return call.respond({ ...headers, 'grpc-status': 13 }, { endStream: true });
  call.respond(headers, { waitForTrailers: true });
  call.on('wantTrailers', () => call.sendTrailers({ 'grpc-status': 0 })).end(Buffer.alloc(5));
}).listen(process.env.PORT);`;
const services = {
  bare: app(['web1'], { command: ['/usr/lib/shoal/node', '-e', bare], port: 9100 }),
  ...Object.fromEntries(
    servers.map(({ name, command, port }) => [
      name,
      app(['web1', 'web2'], { command, port, environment: { NAME: name }, startTimeout: '20s' }),
    ]),
  ),
  edge: balancer('haproxy', 'haproxy', { listenPort: 8080, adminPort: 9181 }),
  secure: balancer('nginx-lb', 'nginx', { tlsCertificate: '/etc/grpc.pem' }),
  client: app(['front'], {
    command: node('grpc-client-program'),
    port: 8000,
    environment: Object.fromEntries(targets),
  }),
};

/** Returns the exit code and the output. */
async function release(service: string, fault: string): Promise<string> {
  const words = ['service', 'set', service, `environment.FAULT=${fault}`];
  const { code, stdout, stderr } = await cluster.shoal(words, { check: false, timeoutMs: 400_000 });
  t.comment(`${stdout}${stderr}`);
  return `${code}: ${stdout}${stderr}`;
}

async function askClient(path: string): Promise<Results> {
  const program = `fetch('http://127.0.0.1:8000${path}').then((answer) => answer.text()).then(console.log)`;
  return JSON.parse((await front.exec(`/usr/lib/shoal/node -e "${program}"`)).stdout);
}

/** Waits until each server has answered so many single calls. Returns the results since the last reset. */
async function served(least: number): Promise<Results> {
  const isServed = (results: Results) => names.every((name) => (results[name]?.['Get OK'] ?? 0) >= least);
  await cluster.lab.waitFor(async () => isServed(await askClient('/')), {
    what: 'calls',
    timeoutMs: 120_000,
    intervalMs: 2000,
  });
  return askClient('/results');
}

t.test('services that only speak gRPC are deployed without a setting', { bail: true }, async (t) => {
  await front.exec(
    'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=grpc.example -keyout /etc/grpc.pem -out /etc/grpc.pem',
  );
  const { stdout } = await cluster.apply(JSON.stringify({ cluster: 'shoal', services }), 'first', {
    timeoutMs: 400_000,
  });
  t.comment(stdout);
  t.match(stdout, 'gRPC health check SERVING');
  await served(150);
});

t.test('a good release costs no call, even if clients begin to cause NOT_FOUND', async (t) => {
  await askClient('/results');
  const releases = Promise.all(names.map((name) => release(name, 'none')));
  await askClient('/missing');
  for (const text of await releases) t.match(text, /^0:/);
  const results = await served(1);
  t.comment(JSON.stringify(results));
  for (const name of names) {
    const { nodes } = await cluster.ask<RolloutView>('rollout', 'show', '--service', name);
    t.match(
      nodes.flatMap(({ evidence = [] }) => evidence)[0],
      { verified: true, text: /, 0 % failed/ },
      name,
    );
    const ends = Object.keys(results[name] ?? {}).sort();
    t.same(ends.slice(0, 3), ['Get NOT_FOUND', 'Get OK', 'List OK']);
    // The server in Go gets to tell its clients to reconnect.
    for (const end of ends.slice(3)) t.match(end, name.startsWith('go') ? 'Watch UNAVAILABLE' : /^Watch /);
  }
});

const faults = [
  ['internal', 'single calls end with INTERNAL', /requests.* failed/],
  ['late', 'streams fail after their messages', /requests.* failed/],
  ['hang', 'single calls hang', /hung|gave up|failed|took/],
] as const;
for (const [fault, what, words] of faults)
  t.test(`a release is undone if ${what}`, async (t) => {
    for (const text of await Promise.all(names.map((name) => release(name, fault)))) {
      t.match(text, /^7:.*Its changes were undone/s);
      t.match(text, words);
    }
    await askClient('/results');
    const ends = Object.values(await served(30)).flatMap(Object.keys);
    t.same(
      ends.filter((end) => /^(Get|List) (INTERNAL|DATA_LOSS)/.test(end)),
      [],
      'the old version answers again',
    );
  });

t.test('failed calls are in the figures', async (t) => {
  for (const service of ['edge', 'secure']) {
    const { groups } = await cluster.ask<TrafficView>('traffic', '--service', service);
    t.ok((groups[0]?.total.errors ?? 0) > 0, service);
  }
  t.comment((await cluster.shoal(['traffic'])).stdout);
});

t.test('the health check finds a bad release without any client', async (t) => {
  const [unready, failing] = await Promise.all([
    release('gohaproxy', 'unready'),
    release('bare', 'internal'),
  ]);
  t.match(unready, /^7:.*gRPC health check: NOT_SERVING/s);
  t.match(failing, /^7:.*gRPC health check at \S+ was answered with INTERNAL, OK before/s);
});
