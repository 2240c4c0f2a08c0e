import type { LeftoverView, RolloutView, StatusView } from '@shoal/common';
import t, { type Test } from 'tap';
import { parse } from 'yaml';
import { createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';

// A recipe's site with a password, the firewall of its backend, what a purge does with a user that owns files, and
// services that change their ports.

t.setTimeout(1_500_000);
const cluster = await createCluster({ nodes: ['web', 'lb1', 'lb2'], isStranger: true });
const { lab, controller } = cluster;
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const [web, lb1, lb2] = [lab.host('web'), lab.host('lb1'), lab.host('lb2')];
const until = (what: string, holds: () => Promise<boolean>) =>
  lab.waitFor(holds, { what, timeoutMs: 60_000 });

/** The status, or 000 without a connection. */
async function statusAt(from: Host, url: string, ...options: string[]): Promise<string> {
  const curl = ['curl', '-sk', '-m', '3', '-o', '/dev/null', '-w', '%{http_code}', ...options, url];
  return (await from.exec(curl, { check: false })).stdout;
}
const backendFrom = (host: Host) => statusAt(host, `http://${web.address}:8081/admin/`);

await web.write('/srv/shop/index.html', 'shop');
await web.write('/srv/shop/admin/index.html', 'private');
await cluster.shoal(['secret', 'set', 'ops'], { input: 'only-for-this-test' });
await cluster.shoal(['init', 'https-site', 'host=shop.example', 'root=/srv/shop', '-o', '/root/site.yaml']);
const spec = parse((await controller.exec('cat /root/site.yaml')).stdout);
const { site, 'site-lb': balancer } = spec.services;
const apply = () => cluster.apply(JSON.stringify(spec), 'a test');

t.test("a recipe's password holds at every address", { bail: true }, async (t) => {
  site.nodes = ['web'];
  balancer.nodes = ['lb1'];
  balancer.params.tlsRedirect = false;
  balancer.params.sites[0].routes = [
    { path: '/admin', backend: 'site', passwords: { ops: { secret: 'ops' } } },
  ];
  t.notMatch((await apply()).stderr, 'warning');
  const byName = (path: string, ...options: string[]) =>
    statusAt(
      controller,
      `https://shop.example${path}`,
      '--resolve',
      `shop.example:443:${lb1.address}`,
      ...options,
    );
  await until('the site', async () => (await byName('/')) === '200');
  t.equal(await byName('/admin/'), '401');
  t.equal(await byName('/admin/', '-u', 'ops:only-for-this-test'), '200');
  for (const scheme of ['http', 'https'])
    t.equal(await statusAt(controller, `${scheme}://${lb1.address}/admin/`), '404');
  t.same((await cluster.ask<StatusView>('status')).warnings, []);
  t.same(
    await Promise.all([controller, lb2, lb1, web].map(backendFrom)),
    ['000', '000', '200', '200'],
    "the backend's own port",
  );
});

t.test('the rules outlast a reboot without the controller, and a restart of nftables', async (t) => {
  await controller.exec('systemctl stop shoal-controller');
  await lab.isolate(lb1);
  await web.powerCut();
  await web.boot();
  await until('the backend', async () => (await backendFrom(web)) === '200');
  t.equal(await backendFrom(lb2), '000');
  await lab.heal();
  await until('the load balancer to reach it', async () => (await backendFrom(lb1)) === '200');
  await controller.exec('systemctl start shoal-controller');
  for (const verb of ['start', 'reload', 'restart', 'stop']) {
    await web.exec(`systemctl ${verb} nftables`);
    t.equal(await backendFrom(lb2), '000', `after a ${verb}`);
  }
  await web.exec('nft flush ruleset');
  await until('the agent to restore deleted rules', async () => (await backendFrom(lb2)) === '000');
  await until(
    'all nodes',
    async () => (await cluster.ask<StatusView>('status')).nodes['offline'] === undefined,
  );
});

t.test(
  'load balancers are added and removed without a failed request or a restart of the backend',
  async (t) => {
    const pid = await web.mainPid('nginx');
    const failuresAt = async ({ address }: Host, nodes: string[]) => {
      const load = startLabLoad(lab, {
        targets: [`http://${address}`],
        requestsPerSecond: 50,
        mix: [{ host: 'shop.example', path: '/' }],
      });
      balancer.nodes = nodes;
      await apply().finally(() => load.stop());
      const report = await load.stop();
      t.comment(describeLoad(report));
      return report.standardFailures;
    };
    t.equal(await failuresAt(lb1, ['lb1', 'lb2']), 0);
    t.equal(await statusAt(controller, `http://${lb2.address}/`, '-H', 'Host: shop.example'), '200');
    t.equal(await failuresAt(lb2, ['lb2']), 0);
    await until('the former load balancer to be refused', async () => (await backendFrom(lb1)) === '000');
    t.equal(await web.mainPid('nginx'), pid);
  },
);

t.test('the port opens by a line, and stays open if the change that removes the line fails', async (t) => {
  site.reachableFrom = 'all';
  await apply();
  t.equal(await backendFrom(controller), '200');
  const broken = { ...site, reachableFrom: undefined, params: { ...site.params, root: '/srv/missing' } };
  const failing = { ...spec, services: { ...spec.services, site: broken } };
  t.equal((await cluster.apply(JSON.stringify(failing), 'a test', { check: false })).code, 7);
  t.equal(await backendFrom(controller), '200', 'the port is open, and has the former root');
});

t.test('a purge keeps the user that owns files in a writable path', async (t) => {
  await web.exec('install -d -m 1777 /srv/uploads');
  const app = (command: string[], writablePaths = ['/srv/uploads']) => ({
    blueprint: 'app',
    nodes: ['web'],
    params: { tasksOnly: true, writablePaths, localBackups: false },
    tasks: { work: { command } },
  });
  const withApps = (apps: object) =>
    cluster.apply(JSON.stringify({ ...spec, services: { ...spec.services, ...apps } }), 'a test');
  await withApps({
    shop: app(['sh', '-c', 'umask 077; echo marker > /srv/uploads/invoice']),
    idle: app(['true']),
  });
  await cluster.shoal(['task', 'run', 'shop', 'work']);
  await withApps({});
  const purge = async (name: string) => {
    const { nodes } = await cluster.ask<{ nodes: { leftovers: LeftoverView[] }[] }>(
      'service',
      'purge',
      name,
      '--yes',
    );
    return Object.fromEntries(
      nodes.flatMap(({ leftovers }) => leftovers).map((one) => [one.name, one.kept ?? 'deleted']),
    );
  };
  t.match(await purge('shop'), {
    'app-shop': 'it owns files in /srv/uploads',
    '/srv/uploads': /didn't create it/,
    '/var/lib/shoal-app/shop': 'deleted',
  });
  t.match(await purge('idle'), { 'app-idle': 'deleted' }, 'a user without such files goes');
  await withApps({ wiki: app(['cat', '/srv/uploads/invoice'], []) });
  t.match(await cluster.shoal(['task', 'run', 'wiki', 'work'], { check: false }), {
    code: 7,
    stdout: /Permission denied/,
  });
});

/** `api` has two instances. Of the others, `solo` restarts, `copied` has a second copy meanwhile, and `site` reloads. */
const firstPorts = { api: 8100, solo: 8200, copied: 8300, site: 8081 };
type Ports = typeof firstPorts;
const names = Object.keys(firstPorts);
const moved = (by: number): Ports =>
  Object.fromEntries(Object.entries(firstPorts).map(([name, port]) => [name, port + by])) as Ports;

const server =
  'http.createServer((_, out) => out.end(os.hostname() + ":" + process.env.PORT)).listen(process.env.PORT)';
const relay = `http.createServer(async ({ method, headers }, out) => {
  const next = process.env[headers.host.split('.')[0]];
  const answer = next && (await fetch('http://' + next, { method }).catch(() => new Response('', { status: 502 })));
  out.writeHead(answer?.status ?? 200).end(await answer?.text());
}).listen(8400)`;

function withPorts(ports: Ports, rollout: object = {}): string {
  const app = (nodes: string[], program: string, params: object) => ({
    ...{ blueprint: 'app', nodes },
    params: { package: 'base-files', command: ['/usr/lib/shoal/node', '-e', program], ...params },
  });
  const { api: _, ...named } = ports;
  const pools = {
    service: 'api',
    backends: Object.fromEntries(
      Object.entries(named).map(([service, port]) => [service, { service, port }]),
    ),
    sites: Object.keys(named).map((backend) => ({ hosts: [`${backend}.test`], backend })),
  };
  const environment = Object.fromEntries(names.map((address) => [address, { address, via: 'proxy' }]));
  const services = {
    api: { ...app(['web', 'lb1'], server, { port: ports.api }), reachableFrom: 'balancers-and-callers' },
    solo: app(['lb2'], server, { port: ports.solo }),
    copied: app(['web'], server, { port: ports.copied, surgePort: 8399 }),
    site: { blueprint: 'nginx', nodes: ['web'], params: { listenPort: ports.site, body: 'site' } },
    'site-lb': { blueprint: 'haproxy', nodes: ['lb2'], params: pools },
    'second-lb': { blueprint: 'nginx-lb', nodes: ['lb1'], params: pools },
    relay: app(['lb2'], relay, { port: 8400, environment }),
  };
  return JSON.stringify({ cluster: 'shoal', services, rollout: { gate: { observe: '2s' }, ...rollout } });
}

const entrances = {
  haproxy: `http://${lb2.address}`,
  nginx: `http://${lb1.address}`,
  calls: `http://${lb2.address}:8400`,
};

/** Who answers for a service at an entrance, sorted. */
async function answering(entrance: string, service: string): Promise<string> {
  const urls = Array.from({ length: 6 }, () => entrance);
  const curl = ['curl', '-s', '-m', '5', '-w', '\\n', '-H', `Host: ${service}.test`, ...urls];
  const { stdout } = await controller.exec(curl, { check: false });
  return [...new Set(stdout.split('\n').filter(Boolean))].sort().join();
}

const allAnswer = (service: string, wanted: string) =>
  Promise.all(
    Object.entries(entrances).map(([name, entrance]) =>
      until(`${wanted} through ${name}`, async () => (await answering(entrance, service)) === wanted),
    ),
  );

/** Fails the test if a request fails during the work, or if a stranger can connect to `api` on one of these ports. */
async function underLoad(t: Test, apiPorts: number[], work: () => Promise<unknown>): Promise<void> {
  const mix = names.map((name) => ({ host: `${name}.test`, path: '/' }));
  const start = (targets: string[]) =>
    startLabLoad(lab, { targets, requestsPerSecond: 20, mix, timeoutMs: 60_000 });
  const loads = Object.values(entrances).map((entrance) => start([entrance]));
  const stranger = start(apiPorts.map((port) => `http://${web.address}:${port}`));
  await work().finally(() => Promise.all([...loads, stranger].map((load) => load.stop())));
  for (const [at, name] of Object.keys(entrances).entries()) {
    const report = await loads[at]?.stop();
    if (report) t.comment(`${name}: ${describeLoad(report)}`);
    // A reload of nginx closes idle connections, on which a client then repeats its request.
    t.same(
      report?.failures.filter(({ retried }) => name !== 'nginx' || retried !== 'answered'),
      [],
      name,
    );
  }
  t.same((await stranger.stop()).bodies, {}, 'the firewall covers both ports');
}

const rolloutIs = (status: RolloutView['status']) =>
  lab.waitFor(
    async () => {
      const { stdout } = await cluster.shoal(['rollout', 'show', '--json'], { check: false });
      return (JSON.parse(stdout || '{}') as RolloutView).status === status;
    },
    { what: `the rollout to be ${status}`, timeoutMs: 240_000, intervalMs: 2000 },
  );

t.test('ports change without a failed request, also if a load balancer changes first', async (t) => {
  await cluster.apply(withPorts(firstPorts), 'a test');
  await allAnswer('api', 'lb1:8100,web:8100');
  await underLoad(t, [8100, 8101], async () => {
    const rollout = { strategy: 'canary', canary: { nodes: ['lb2'], promote: '1s' } };
    t.comment((await cluster.apply(withPorts(moved(1), rollout), 'a test')).stdout);
  });
  await allAnswer('api', 'lb1:8101,web:8101');
});

t.test('a canary serves on its new ports, after a reboot without the controller too', async (t) => {
  await underLoad(t, [8101, 8102], async () => {
    const rollout = { strategy: 'canary', canary: { nodes: ['web'], promote: 'manual' } };
    await cluster.shoal(['apply', '-', '--yes', '--no-wait'], { input: withPorts(moved(2), rollout) });
    await rolloutIs('awaiting-promotion');
  });
  await controller.exec('systemctl stop shoal-controller');
  await lb2.exec('systemctl disable shoal-agent');
  await Promise.all([web.reboot(), lb2.reboot()]);
  await allAnswer('api', 'lb1:8101,web:8102');
  await lb2.exec('systemctl enable --now shoal-agent');
  await controller.exec('systemctl start shoal-controller');
  await allAnswer('copied', 'web:8302');
  await allAnswer('site', 'site');
});

t.test('its ports are rolled back without a failed request', async (t) => {
  await rolloutIs('awaiting-promotion');
  await until(
    'all nodes',
    async () => (await cluster.ask<StatusView>('status')).nodes['offline'] === undefined,
  );
  await underLoad(t, [8101, 8102], async () => {
    await cluster.shoal(['rollout', 'abort'], { check: false, timeoutMs: 240_000 });
    await rolloutIs('aborted');
  });
  await allAnswer('api', 'lb1:8101,web:8101');
});

t.test('a node that missed the change serves on its former port', async () => {
  await lb1.powerCut();
  await until('the node to be offline', async () => !(await cluster.node(lb1)).connected);
  await cluster.apply(withPorts({ ...moved(1), api: 8103 }), 'a test');
  await controller.exec('systemctl stop shoal-controller');
  await lb1.boot();
  await allAnswer('api', 'lb1:8101,web:8103');
});
