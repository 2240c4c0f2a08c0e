import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { makeKrakendPackages, offerKrakend } from '../../cluster/krakend.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';

// KrakenD and nginx reach backends by name, and those only admit their callers. Both sides move under traffic.

t.setTimeout(900_000);
const cluster = await createCluster({ nodes: ['edge', 'a', 'b', 'c'], binds: makeKrakendPackages().binds });
const { lab, controller } = cluster;
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const [edge, a, b, c] = [lab.host('edge'), lab.host('a'), lab.host('b'), lab.host('c')];
await Promise.all([b, c].map(offerKrakend));

const echo = `const pem = fs.readFileSync('/run/shoal-app/echo/tls.pem');
const answer = ({ headers, socket }, response) => response.end(JSON.stringify({ host: headers.host, tls: socket.servername }));
http.createServer(answer).listen(9000);
for (const port of [9443, 9444]) https.createServer({ key: pem, cert: pem }, answer).listen(port);`;
const hosts = {
  '/plain': 'http://orders.internal:8080',
  '/secure': 'https://echo.internal',
  '/mistaken': 'https://other.internal',
};
const users = {
  blueprint: 'nginx',
  nodes: ['a'],
  reachableFrom: 'callers',
  params: { listenPort: 8000, body: '{"plan":"basic"}' },
};
const gateway = {
  blueprint: 'krakend',
  nodes: ['b'],
  params: {
    service: 'users',
    endpoints: [
      { path: '/default', backends: [{ urlPattern: '/' }] },
      { path: '/named', backends: [{ urlPattern: '/', service: 'users' }] },
    ],
    configuration: {
      endpoints: Object.entries(hosts).map(([endpoint, host]) => ({
        endpoint,
        backend: [{ host: [host], url_pattern: '/' }],
      })),
    },
    hostServices: {
      'orders.internal': { service: 'echo' },
      'echo.internal': { service: 'echo', port: 9443, ca: 'cluster' },
      'other.internal': { service: 'echo', port: 9444, ca: 'cluster' },
    },
  },
};
const services = {
  users,
  echo: {
    blueprint: 'app',
    nodes: ['a'],
    reachableFrom: 'callers',
    params: {
      package: 'curl',
      command: ['/usr/lib/shoal/node', '-e', echo.replaceAll('\n', ' ')],
      port: 9000,
      files: { 'tls.pem': { certificate: 'echo' } },
    },
  },
  gateway,
  front: {
    blueprint: 'nginx',
    nodes: ['edge'],
    params: { listenPort: 8081, upstreams: [{ address: 'users', via: 'proxy' }] },
  },
  lb: { blueprint: 'haproxy', nodes: ['edge'], needs: ['gateway'], params: { service: 'gateway' } },
};
const create = { certificates: { echo: { hosts: ['echo.internal'] } } };
const apply = () => cluster.apply(JSON.stringify({ cluster: 'shoal', create, services }), 'a test');

/** The status and the body; 000 without a connection. */
async function ask(from: Host, url: string): Promise<string> {
  const curl = ['curl', '-sk', '-m', '10', '-w', ' %{http_code}', url];
  return (await from.exec(curl, { check: false })).stdout.replace(/\s+/g, ' ').trim();
}
const atGateway = (path: string) => ask(controller, `http://${edge.address}${path}`);
const basic = '{"plan":"basic"} 200';

async function applyUnderTraffic(t: Test): Promise<void> {
  const loads = [
    { targets: [`http://${edge.address}`], mix: [{ path: '/named' }, { path: '/secure' }] },
    { targets: [`http://${edge.address}:8081`] },
  ].map((options) => startLabLoad(lab, { ...options, requestsPerSecond: 20 }));
  const { stderr } = await apply().finally(() => Promise.all(loads.map((load) => load.stop())));
  t.notMatch(stderr, /warning(?!: It removes the service)/);
  for (const load of loads) {
    const report = await load.stop();
    t.comment(describeLoad(report));
    t.equal(report.standardFailures, 0);
  }
}

t.test('KrakenD and nginx reach their backends by name', { bail: true, timeout: 400_000 }, async (t) => {
  await apply();
  await lab.waitFor(async () => (await atGateway('/default')) === basic, { what: 'the gateway' });
  t.equal(await atGateway('/named'), basic);
  t.equal(await ask(controller, `http://${edge.address}:8081/`), basic);
  t.equal(await atGateway('/plain'), '{"host":"orders.internal:8080"} 200');
  t.equal(await atGateway('/secure'), '{"host":"echo.internal","tls":"echo.internal"} 200');
  t.match(await atGateway('/mistaken'), /50\d$/, 'the certificate is for another name');
});

t.test('only the hosts of callers reach a closed backend', async (t) => {
  const fromAll = (url: string) =>
    Promise.all([b, edge, c, controller].map(async (host) => (await ask(host, url)).slice(-3)));
  t.same(await fromAll(`http://${a.address}:8000/`), ['200', '200', '000', '000']);
  t.same(await fromAll(`https://${a.address}:9443/`), ['200', '000', '000', '000'], "a call's own port");
});

t.test('a caller moves without a failed request', { timeout: 300_000 }, async (t) => {
  const pid = await a.mainPid('nginx');
  gateway.nodes = ['c'];
  await applyUnderTraffic(t);
  const isRefused = async () => (await ask(b, `http://${a.address}:8000/`)) === '000';
  await lab.waitFor(isRefused, { what: 'its former host to be refused' });
  t.equal(await a.mainPid('nginx'), pid);
});

t.test(
  'a backend moves without a failed request or a restart of the gateway',
  { timeout: 300_000 },
  async (t) => {
    const pid = await c.mainPid('krakend');
    users.nodes = ['b'];
    await applyUnderTraffic(t);
    t.equal(await ask(a, 'http://127.0.0.1:8000/'), '000');
    t.equal(await atGateway('/default'), basic);
    t.equal(await c.mainPid('krakend'), pid);
  },
);
