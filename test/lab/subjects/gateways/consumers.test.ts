import { setTimeout as pause } from 'node:timers/promises';
import type { ConsumerChange, ConsumerView, TrafficView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { makeKrakendPackages, offerKrakend } from '../../cluster/krakend.js';
import { describeLoad, type LoadOptions, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';

// Three load balancers in front of KrakenD and an API, with 20 consumers. One of those has 0.5 % of the requests.

const edges = ['edge1', 'edge2', 'edge3'];
const cluster = await createCluster({
  nodes: [...edges, 'api1', 'api2'],
  binds: makeKrakendPackages().binds,
});
t.setTimeout(2_400_000);
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const balancers = edges.map((name) => lab.host(name));
const names = ['small', 'flooder', ...Array.from({ length: 18 }, (_, index) => `partner-${index}`)];
const keys = new Map<string, string>();

interface Changes {
  readonly site?: object;
  readonly endpoints?: readonly string[];
  /** The API's answer to the small consumer. */
  readonly forSmall?: number;
  readonly body?: string;
}

const routes = [
  { path: '/limited', backend: 'api', rateLimit: { perSecond: 100 } },
  { path: '/reports', backend: 'api' },
  { path: '/v1', backend: 'gateway' },
];

function specOf({
  site,
  endpoints = ['/v1/orders/{id}', '/v1/users'],
  forSmall,
  body = '{}',
}: Changes = {}): string {
  const fault = forSmall ? `if ($http_x_forwarded_consumer = small) { return ${forSmall}; }` : '';
  const extraConfig = `${fault} location ~ ^/(reports|limited) { try_files /index.html =404; }`;
  const backends = { api: { service: 'api', port: 8000 }, gateway: { service: 'gateway', port: 8080 } };
  const services = {
    api: { blueprint: 'nginx', nodes: ['api1', 'api2'], params: { listenPort: 8000, body, extraConfig } },
    gateway: {
      blueprint: 'krakend',
      nodes: ['api1'],
      params: {
        service: 'api',
        endpoints: endpoints.map((path) => ({ path, backends: [{ urlPattern: '/' }] })),
      },
    },
    edge: {
      blueprint: 'haproxy',
      nodes: edges,
      params: {
        backends,
        protection: { mode: 'off' },
        sites: [{ hosts: ['api.example'], consumers: { allow: ['*'] }, routes, ...site }],
      },
    },
  };
  return JSON.stringify({ cluster: 'shoal', services });
}

async function run(command: string, changes: Changes = {}): Promise<{ code: number; text: string }> {
  await controller.write('/root/cluster.yaml', specOf(changes));
  const { code, stdout } = await controller.exec(`cd /root; unset SHOAL_VERBOSE; shoal ${command} 2>&1`, {
    check: false,
    timeoutMs: 900_000,
  });
  return { code, text: stdout.replace(/\s+/g, ' ') };
}

const request = (consumer: string, path: string, weight = 1) => ({
  path,
  weight,
  host: 'api.example',
  headers: { 'x-api-key': keys.get(consumer) ?? '' },
});
const load = (hosts: readonly Host[], requestsPerSecond: number, mix: NonNullable<LoadOptions['mix']>) =>
  startLabLoad(lab, {
    targets: hosts.map(({ address }) => `http://${address}`),
    requestsPerSecond,
    mix,
    fresh: 0.02,
    connections: 5,
  });
/** 401 shares, two of them the small consumer's. */
const usual = (perSecond: number, smallPaths: readonly string[]) =>
  load(balancers, perSecond, [
    ...smallPaths.map((path) => request('small', path, 2 / smallPaths.length)),
    ...names.slice(1).flatMap((name) => [request(name, '/reports/daily', 20), request(name, '/v1/users')]),
  ]);
async function statusAt({ address }: Host, key = ''): Promise<number> {
  const curl = `curl -so /dev/null -w '%{http_code}' -H 'Host: api.example' -H 'X-Api-Key: ${key}' http://${address}/reports`;
  return Number((await lab.host('api2').exec(curl)).stdout);
}

t.test('consumers get keys, and their requests pass', { bail: true }, async (t) => {
  await offerKrakend(lab.host('api1'));
  for (const { name, key } of (await cluster.ask<ConsumerChange>('consumer', 'create', ...names)).keys)
    keys.set(name, key);
  const { code, text } = await run('apply cluster.yaml --yes');
  t.equal(code, 0, text.slice(-1500));
  for (const host of balancers)
    t.same([await statusAt(host, keys.get('small')), await statusAt(host)], [200, 401]);
});

t.test('the plan names a small consumer whom a change would break', async (t) => {
  const traffic = usual(100, ['/v1/orders/17', '/limited']);
  t.teardown(() => traffic.stop());
  const burst = load(balancers, 40, [request('small', '/limited')]);
  await pause(10_000);
  t.equal((await burst.stop()).strictFailures, 0);
  await lab.waitFor(
    async () => /small/.test((await run('plan cluster.yaml', { endpoints: ['/v1/users'] })).text),
    { what: 'its calls' },
  );
  const breaking: Record<string, Changes> = {
    'removes GET api.example/v1/orders/{id}, which small called': { endpoints: ['/v1/users'] },
    'removes GET api.example/limited, which small called': { site: { routes: routes.slice(1) } },
    'admits fewer consumers for api.example/limited, which small called': {
      site: { consumers: { allow: names.slice(1) } },
    },
    'limits small at api.example to 1 requests a second': {
      site: { rateLimit: { consumers: { small: 1 } } },
    },
  };
  for (const [expected, changes] of Object.entries(breaking)) {
    const { code, text } = await run('apply cluster.yaml', changes);
    t.ok(code !== 0 && text.includes(expected) && !text.includes('partner-'), text.slice(-600));
  }
  const harmless: Changes[] = [
    { endpoints: ['/v1/users', '/v1/new', '/v1/orders/{number}'] },
    { site: { consumers: { allow: names } } },
    { site: { rateLimit: { perConsumer: 500 } } },
  ];
  for (const changes of harmless)
    t.notMatch((await run('plan cluster.yaml', changes)).text, /since yesterday|called/);
  const report = await traffic.stop();
  t.equal(report.strictFailures, 0, describeLoad(report));
  // Agents send their figures every ten seconds.
  const counted = await lab.waitFor(
    async () => {
      const { groups } = await cluster.ask<TrafficView>('traffic', '--by', 'consumer', '--limit', '30');
      return groups.length >= names.length ? groups.map(({ name }) => name) : undefined;
    },
    { what: "all consumers' figures" },
  );
  t.same(counted.sort(), names.toSorted());
  t.ok((await cluster.ask<ConsumerView[]>('consumer', 'ls')).every(({ lastUsedAt }) => lastUsedAt !== null));
  t.comment(
    (
      await controller.exec(
        'shoal traffic --by consumer --limit 3; shoal consumer ls small; shoal route test http://api.example/limited',
      )
    ).stdout,
  );
  const found = await Promise.all(
    [controller, ...balancers].map((host) =>
      host.exec(['grep', '-rlaF', keys.get('small') ?? '', '/var/log', '/var/lib/shoal', '/etc'], {
        check: false,
      }),
    ),
  );
  t.same(found.map(({ stdout }) => stdout).filter(Boolean), [], 'no file has a key');
});

t.test('the gate undoes a release that fails only that consumer', async (t) => {
  const traffic = usual(100, ['/reports/daily']);
  t.teardown(() => traffic.stop());
  await pause(60_000);
  for (const forSmall of [500, 404]) {
    const applied = await run('apply cluster.yaml', { forSmall });
    const { code, text } = applied.code === 0 ? await run('rollout watch --wait') : applied;
    // A few of its 500s can also exceed the limit for all requests, in the gate's first seconds.
    const isFound =
      text.includes("small's GET api.example/reports/daily") ||
      (forSmall === 500 && text.includes('requests failed'));
    t.ok(code !== 0 && isFound, text.slice(-900));
    await lab.waitFor(
      async () =>
        (await statusAt(lab.host('edge1'), keys.get('small'))) === 200 &&
        (await run('plan cluster.yaml')).code === 0,
      { what: 'the undo', timeoutMs: 120_000 },
    );
    await pause(60_000);
  }
  const careless = load(balancers, 3, [
    { ...request('flooder', '/v1/orders'), status: 404 },
    { ...request('flooder', '/missing'), status: 404 },
  ]);
  const { code, text } = await run('apply cluster.yaml && shoal rollout watch --wait', {
    body: '{"new": 1}',
  });
  t.equal(code, 0, text.slice(-900));
  await Promise.all([careless.stop(), traffic.stop()]);
});

t.test('a revoked key ends everywhere, and a rotated one after its overlap', async (t) => {
  const began = Date.now();
  await cluster.shoal(['consumer', 'revoke', 'partner-0']);
  t.comment(`revoked in ${Date.now() - began} ms`);
  const next = (await cluster.shoal(['consumer', 'rotate', 'partner-1', '--overlap', '20s'])).stdout.trim();
  for (const host of balancers)
    t.same(
      await Promise.all(
        [keys.get('partner-0'), keys.get('partner-1'), next].map((key) => statusAt(host, key)),
      ),
      [401, 200, 200],
    );
  await lab.waitFor(async () => (await statusAt(lab.host('edge2'), keys.get('partner-1'))) === 401, {
    what: 'the end of the overlap',
    timeoutMs: 60_000,
  });
});

t.test('a limit of 100 a second holds for the cluster', async (t) => {
  async function measure(what: string, hosts: readonly Host[]): Promise<void> {
    const others = load(hosts, 10, [request('small', '/reports')]);
    const running = load(hosts, 300, [request('flooder', '/limited')]);
    // Each node begins with a full second's worth.
    await pause(3000);
    const admitted = () =>
      Promise.all(
        hosts.map((host) =>
          host.exec(`grep -c '"path":".\\?/limited","status":"200"' /var/log/haproxy/access.log`),
        ),
      ).then((all) => all.reduce((sum, { stdout }) => sum + Number(stdout), 0));
    const [before, from] = [await admitted(), Date.now()];
    await pause(15_000);
    const perSecond = ((await admitted()) - before) / ((Date.now() - from) / 1000);
    const [{ failures }, { strictFailures }] = await Promise.all([running.stop(), others.stop()]);
    t.ok(perSecond >= 90 && perSecond <= 110, `${what}: ${perSecond.toFixed(1)} a second`);
    t.same([[...new Set(failures.map(({ reason }) => reason))], strictFailures], [['status 429'], 0]);
  }
  await measure('spread evenly', balancers);
  await measure('all on one node', balancers.slice(0, 1));
  await Promise.all([lab.host('edge3').powerCut(), controller.powerCut()]);
  await measure('without a node and the controller', balancers.slice(0, 2));
});
