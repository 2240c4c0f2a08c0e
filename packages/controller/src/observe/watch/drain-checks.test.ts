import type { ReportValues } from '@shoal/common';
import t from 'tap';
import { DrainChecks, type DrainChecksDeps } from './drain-checks.js';

interface Service {
  readonly blueprint: string;
  readonly params?: object;
  readonly health?: object;
  readonly reports?: object[];
}

/** Both nodes, `a` and `b`, run these services. `a` has drained them. `lb` on `b` has a pool of `web`. */
function cluster(services: Record<string, Service>) {
  const names = Object.keys(services);
  const world = {
    primary: '',
    status: {},
    isBalancerOffline: false,
    unreachable: [] as string[],
    pool: ['10.0.0.1'],
    openRequests: {},
    rows: [] as ReportValues[],
    figures: { at: 1, values: {} },
    draining: { a: names, b: [] as string[] },
  };
  const places = ['a', 'b'].map((name) => ({ name, site: 'berlin' }));
  const measured = (node: 'a' | 'b') => ({
    state: 'idle',
    draining: world.draining[node],
    services: [...names, ...(node === 'b' ? ['lb'] : [])].map((service) => ({
      ...{ service, health: 'healthy', primary: world.primary === node },
      ...world.status,
    })),
  });
  const ask = {
    pool: async () => ({ exists: true, hosts: world.pool }),
    request: async (name: string) => (name === 'reach' ? world : world.openRequests),
    serviceReport: async () => world.rows,
  };
  const blueprints = new Map(
    Object.values(services).map((one) => [
      one.blueprint,
      { name: one.blueprint, parameters: one.params ?? {} },
    ]),
  );
  const topology = {
    content: { spec: { services }, blueprints },
    graph: { to: (name: string) => (name === 'web' ? [{ kind: 'backend', pool: { balancer: 'lb' } }] : []) },
    nodesOf: () => places,
  };
  const checks = new DrainChecks({
    nodes: {
      places: () => places,
      measured,
      view: () => ({ ...places[0], ...measured('a'), connected: true, drainAsked: ['*'] }),
      definitions: () => Object.entries(services).map(([name, one]) => ({ name, params: {}, ...one })),
      reportedAddress: (node: string) => `10.0.0.${node === 'a' ? 1 : 2}:9896`,
      connection: (node: string) => (node === 'b' && world.isBalancerOffline ? null : { ask }),
      ask: () => ask,
    },
    drains: { all: () => [{ node: 'a', at: 1 }] },
    stats: { latest: () => [world.figures] },
    topologies: async () => [topology],
  } as unknown as DrainChecksDeps);
  return async (change: Partial<typeof world> = {}): Promise<string> => {
    Object.assign(world, change);
    return (await checks.check('a'))
      .map(({ text, isFinal }) => `${isFinal ? 'final: ' : ''}${text}`)
      .join('; ');
  };
}

const app = { blueprint: 'app', params: { port: 8080 } };

t.test('a drain lasts until the load balancers have left, and the last request has ended', async (t) => {
  const check = cluster({ web: app });
  t.equal(await check({ draining: { a: [], b: [] } }), 'it still accepts requests for web');
  t.match(await check({ draining: { a: ['web'], b: ['web'] } }), /^final: lb on b keeps using it/);
  t.equal(await check({ draining: { a: ['web'], b: [] } }), 'lb on b still uses it for web');
  t.equal(await check({ pool: [], openRequests: { open: '1 stream', awaited: '' } }), 'web has 1 stream');
  t.match(
    await check({ openRequests: { problem: 'ss failed' } }),
    /^final: .* can't be seen, because ss failed/,
  );
  t.equal(await check({ openRequests: {} }), '');
});

t.test('a load balancer without an agent only counts while its host is up', async (t) => {
  const check = cluster({ web: app });
  t.equal(await check({ isBalancerOffline: true }), 'lb on b is offline');
  t.equal(await check({ unreachable: ['10.0.0.2:9896'] }), '');
});

t.test('without a load balancer, an access log must show that requests have stopped', async (t) => {
  const check = cluster({ api: app, worker: { blueprint: 'app', params: { port: 0 } } });
  const rate = (at: number, rate: number) => ({
    figures: { at, values: { 'service.api.requests_per_s': rate } },
  });
  t.match(await check(rate(1, 0)), /^it hasn't reported request rates/);
  t.equal(await check(rate(2, 3.21)), 'api still gets 3.2 requests per second');
  t.equal(await check(rate(3, 0)), '');
  t.equal(
    await check({ figures: { at: 4, values: {} } }),
    'final: neither an access log nor a load balancer reports on api',
  );
  t.equal(
    await check({ status: { outerDrainMs: 3_600_000 } }),
    'outer load balancers need 1h to notice the drain',
  );
});

t.test('a drain lasts until another node is the primary', async (t) => {
  const check = cluster({ db: { blueprint: 'postgresql', health: { primary: 'url' } } });
  t.equal(await check({ primary: 'a' }), 'it is still the primary of db');
  t.equal(await check({ primary: '' }), 'db has no new primary yet');
  t.equal(await check({ primary: 'b' }), '');
});

t.test('a drain lasts until a floating address has moved', async (t) => {
  const check = cluster({ address: { blueprint: 'keepalived' } });
  const role = (role: string) => check({ rows: [{ address: '10.0.0.100', role }] });
  t.equal(await role('holder'), 'it still holds the address 10.0.0.100');
  t.equal(await role('handing over'), 'it is handing over the address 10.0.0.100');
  t.equal(await role('standby'), '');
});

t.test("a drain lasts until the node's DNS record has expired", async (t) => {
  const dns = {
    blueprint: 'dns-failover',
    params: { service: 'edge', ttl: '30s' },
    reports: [{ name: 'sites' }],
  };
  const check = cluster({ edge: { blueprint: 'haproxy' }, dns });
  const rows = (address: string, published: boolean, cachedSeconds: number | null) => ({
    rows: [{ site: 'berlin', address, published, cachedSeconds }],
  });
  t.equal(await check(rows('10.0.0.1', true, null)), 'DNS still has the address 10.0.0.1');
  t.match(await check(rows('10.0.0.1', false, 5)), /^DNS resolvers may still have 10.0.0.1/);
  t.equal(await check(rows('10.0.0.1', false, 0)), '');
  t.equal(await check(rows('192.0.2.1', true, null)), '', "another node serves the site's address");
  t.equal(
    await check({ draining: { a: ['edge', 'dns'], b: ['edge'] } }),
    'DNS still has the address 192.0.2.1',
  );
});
