import {
  createBlueprintSet,
  type NodeView,
  parseSpec,
  type ServiceStatusView,
  type TrafficView,
} from '@shoal/common';
import t from 'tap';
import { versionsOf } from '../../fleet/rollout/versions.test.support.js';
import { noCauses } from '../../observe/causes/causes.js';
import type { RecentTraffic } from '../../observe/telemetry/storage.js';
import { node } from '../operations/fake-views.test.support.js';
import { backendsOf, noRequests } from './service-backends.js';
import { memberState } from './service-members.js';
import { Services, type ServicesDeps } from './services.js';

const web: ServiceStatusView = {
  service: 'web',
  process: 'running',
  health: 'healthy',
  detail: '',
  startedAt: 1,
  restarts: 0,
};
const ok: NodeView = {
  ...node,
  services: [web],
  failed: null,
  draining: [],
  drainAsked: [],
  drifts: [],
  status: 'ok',
};

t.test('a node that does not serve says why', async (t) => {
  const cases: [Partial<NodeView>, string, RegExp][] = [
    [{}, 'serving', /^$/],
    [{ draining: ['web'] }, 'draining', /Being changed/],
    [{ draining: ['*'], drainAsked: ['*'] }, 'draining', /operator/],
    [{ draining: ['auth'] }, 'serving', /^$/],
    [{ services: [{ ...web, health: 'unhealthy', detail: 'status 500' }] }, 'unhealthy', /status 500/],
    [{ services: [{ ...web, process: 'failed' }] }, 'unhealthy', /health check/],
    [{ status: 'down', connected: false, member: 'dead' }, 'offline', /can't be reached/],
    [{ status: 'unreachable', member: 'dead' }, 'offline', /127\.30\.0\.1:9896/],
    [{ status: 'unreachable', connected: false }, 'serving', /^$/],
    [{ services: [], status: 'new' }, 'missing', /never connected/],
    [{ services: [], status: 'converging' }, 'missing', /in progress/],
    [{ services: [], status: 'failed', failed: node.failed }, 'missing', /nginx -t failed/],
    [{ services: [], status: 'behind' }, 'missing', /Not rolled out/],
  ];
  for (const [change, state, reason] of cases)
    t.match(memberState({ ...ok, ...change }, 'web'), { state, reason }, JSON.stringify(change));
});

const blueprint = (name: string, refersTo: boolean) => ({
  name,
  version: '1.0.0',
  description: name,
  directory: '',
  parameters: refersTo
    ? {
        service: { type: 'string', description: 'Target', refersTo: 'service' } as const,
        backendPort: { type: 'integer', description: 'Port', formerName: 'port' } as const,
      }
    : {},
  steps: [],
  process: {},
  logs: name === 'db' ? [] : [{ source: 'access', stdout: true as const, traffic: { status: 'status' } }],
});
const blueprints = createBlueprintSet([
  blueprint('lb', true),
  blueprint('app', false),
  blueprint('db', false),
]);
const spec = parseSpec(
  `cluster: shoal
services:
  lb: { blueprint: lb, nodes: [lb-1], params: { service: web, port: 8080 } }
  web: { blueprint: app, nodes: { site: berlin } }
  db: { blueprint: db, nodes: [web-10] }
`,
  'cluster.yaml',
);

const figures = (requests: number, errors = 0) => ({ ...noRequests, requests, errors });

const ask = () => ({ serviceReport: async () => [] });

function services(change: Partial<ServicesDeps> = {}): Services {
  const place = (name: string, site: string, address: string, service: string): NodeView => ({
    ...ok,
    ...{ name, site, address: `${address}:9896`, services: [{ ...web, service }] },
  });
  const nodes = [
    place('lb-1', 'edge', '10.0.0.1', 'lb'),
    place('web-10', 'berlin', '10.0.0.10', 'web'),
    place('web-9', 'berlin', '10.0.0.9', 'web'),
  ];
  const recent: RecentTraffic[] = [
    { node: 'lb-1', service: 'lb', backend: null, figures: figures(30, 10) },
    { node: 'lb-1', service: 'lb', backend: '10.0.0.10:8080', figures: figures(20) },
    { node: 'lb-1', service: 'lb', backend: '10.0.0.9:8080', figures: figures(10, 10) },
    { node: 'lb-1', service: 'lb', backend: '10.0.0.9:9090', figures: figures(1) },
    { node: 'lb-1', service: 'lb', backend: 'other', figures: figures(1) },
    { node: 'web-9', service: 'web', backend: null, figures: figures(10) },
    { node: 'web-9', service: 'web', backend: '[fd00::1]:5432', figures: figures(5) },
    { node: 'web-9', service: 'web', backend: 'unix:/<b>\u0007', figures: figures(5, 5) },
  ];
  const groups = [{ name: 'web', total: figures(30, 10), points: [] }];
  const values = {
    'service.lb.server.10.0.0.9:8080.up': 0,
    'service.lb.server.10.0.0.9:8080.connections': 4,
    'service.lb.server.10.0.0.10:8080.draining': 1,
  };
  return new Services({
    alerts: { notices: () => [] },
    causes: async () => noCauses,
    rollouts: { versions: versionsOf({ latest: 3, active: 2 }, [], { spec, blueprints, secrets: {} }) },
    nodes: { views: () => nodes, ask },
    traffic: {
      recent: () => recent,
      query: async () => ({ since: 0, until: 1, stepMs: 1, groups }) satisfies TrafficView,
    },
    stats: { query: async () => [], latest: () => [{ node: 'lb-1', at: 100_000, values }] },
    now: () => 100_000,
    ...change,
  });
}

t.test('a replicated service names its primary, and the lag of replicas', async (t) => {
  const replicated = createBlueprintSet([
    { ...blueprint('db', false), health: { url: '', primary: 'http://a' } },
  ]);
  const db = parseSpec('cluster: c\nservices: { web: { blueprint: db, nodes: all } }', 'cluster.yaml');
  const primary = [{ ...web, primary: true }];
  const views = [
    { ...ok, name: 'a', services: primary },
    { ...ok, name: 'b' },
    { ...ok, name: 'lost', services: primary, connected: false },
  ];
  const values = { 'service.web.db_replication_lag_seconds': 2.5 };
  const { nodes } = await services({
    rollouts: {
      versions: versionsOf({ latest: 1, active: 1 }, [], { spec: db, blueprints: replicated, secrets: {} }),
    },
    nodes: { views: () => views, ask },
    stats: { query: async () => [], latest: () => [{ node: 'b', at: 100_000, values }] },
  }).get('web');
  t.strictSame(
    nodes.map((one) => [one.primary, one.lagMs]),
    [
      [true, undefined],
      [undefined, 2500],
      [undefined, undefined],
    ],
  );
});

t.test('services are listed with their members and traffic', async (t) => {
  const list = await services().list();
  t.strictSame(
    list.map(({ name, members, hasTraffic }) => [name, members, hasTraffic]),
    [
      ['db', { missing: 1 }, false],
      ['lb', { serving: 1 }, true],
      ['web', { serving: 2 }, true],
    ],
  );
  t.match(list[2], {
    blueprint: 'app@1.0.0',
    traffic: { requests: 30 },
    notices: [{ code: 'backend-down' }],
  });
  t.notOk('nodes' in (list[0] ?? {}));
  t.strictSame(
    await services({ rollouts: { versions: versionsOf({ latest: 0, active: 0 }) } }).list(),
    [],
    'no revision yet',
  );
});

t.test('an access log that the parameters turn off gives no figures', async (t) => {
  const logging = (name: string, when: string) => ({
    ...blueprint(name, false),
    parameters: { format: { type: 'string', description: 'Format', default: 'plain' } as const },
    logs: [{ source: 'access', stdout: true as const, traffic: { status: 'status' }, when }],
  });
  const blueprints = createBlueprintSet([
    logging('app', "params.format != 'plain' and params.format != ''"),
    logging('unit', "params.format == 'plain' and supervisor == 'systemd'"),
  ]);
  const spec = parseSpec(
    `cluster: shoal
services:
  by-host: { blueprint: unit, nodes: all }
  json: { blueprint: app, nodes: all, params: { format: json } }
  plain: { blueprint: app, nodes: all }
  web: { blueprint: app, nodes: all }
`,
    'cluster.yaml',
  );
  const list = await services({
    rollouts: { versions: versionsOf({ latest: 1, active: 1 }, [], { spec, blueprints, secrets: {} }) },
  }).list();
  t.strictSame(
    list.filter(({ hasTraffic }) => hasTraffic).map(({ name }) => name),
    ['by-host', 'json', 'web'],
    'web still reports requests, as after a rollback',
  );
});

t.test('a service shows how load balancers see its nodes, and its own backends', async (t) => {
  const view = await services().get('web');
  t.strictSame(
    view.nodes.map((member) => [member.node, member.traffic.requests]),
    [
      ['web-9', 10],
      ['web-10', 0],
    ],
    'in natural order',
  );
  t.match(view.backends, [
    { address: '10.0.0.10:8080', node: 'web-10', balancer: 'lb', state: 'draining', connections: null },
    { address: '10.0.0.9:8080', node: 'web-9', balancerNode: 'lb-1', state: 'down', connections: 4 },
    { address: '[fd00::1]:5432', node: null, balancer: 'web', state: 'up' },
    { address: 'unix:/<b>\u0007', node: null, balancer: 'web', state: 'unknown' },
  ]);
  t.equal(view.backends.length, 4, 'another port belongs to another service');
  await t.rejects(services().get('wbe'), { code: 'not_found', hint: /"web"/ });
});

t.test("a backend isn't up because it answered earlier in the minute", async (t) => {
  const backend = '10.0.0.9:8080';
  const stateWith = async ({ server = {}, balancer = {}, values = {}, latest = figures(0) }) => {
    const nodes = [
      { ...ok, name: 'lb-1', address: '10.0.0.1:9896', ...balancer },
      { ...ok, name: 'web-9', address: '10.0.0.9:9896', ...server },
    ];
    const { backends } = await services({
      nodes: { views: () => nodes, ask },
      stats: { query: async () => [], latest: () => [{ node: 'lb-1', at: 100_000, values }] },
      traffic: {
        recent: (ms) => [
          { node: 'lb-1', service: 'lb', backend, figures: ms < 60_000 ? latest : figures(500, 20) },
        ],
        query: async () => ({ since: 0, until: 1, stepMs: 1, groups: [] }),
      },
    }).get('lb');
    return backends.find(({ address }) => address === backend)?.state;
  };
  const dead = { status: 'down', connected: false, member: 'dead' };
  const checked = { [`service.lb.server.${backend}.up`]: 1 };
  t.equal(await stateWith({}), 'up');
  t.equal(await stateWith({ server: dead }), 'down', 'it has left the pool, so nothing checks it');
  t.equal(await stateWith({ server: { services: [{ ...web, health: 'unhealthy' }] } }), 'down');
  t.equal(await stateWith({ server: { draining: ['web'] } }), 'draining');
  t.equal(await stateWith({ latest: figures(20, 20) }), 'unknown', 'its latest requests all failed');
  t.equal(await stateWith({ server: dead, values: checked }), 'up', 'only its agent is gone');
  t.equal(await stateWith({ balancer: dead, values: checked }), 'unknown', 'the check is out of date');
});

t.test('a service without a serving node is a critical problem', async (t) => {
  const down: NodeView = {
    ...ok,
    ...{ name: 'web-1', site: 'berlin', status: 'down', connected: false, member: 'dead' },
  };
  const [, , found] = await services({ nodes: { views: () => [down], ask } }).list();
  t.match(found?.notices, [{ code: 'service-down', severity: 'critical', text: /web-1 \(offline\)/ }]);
});

t.test("without the former leader, a service's rate is that of the new leader's time", async (t) => {
  const web = (receivingSince: number, gaps: Pick<TrafficView, 'missing'>) => {
    const query = async ({ since = 0 }) => {
      const groups = [{ name: 'web', total: figures((100_000 - since) / 1000), points: [] }];
      return { since, until: 100_000, stepMs: 1, groups, ...gaps };
    };
    return services({ traffic: { receivingSince, recent: () => [], query } }).get('web');
  };
  t.match(await web(80_000, { missing: ['c1'] }), { trafficSince: 80_000, traffic: { requests: 20 } });
  t.match(await web(80_000, {}), { trafficSince: 80_000, traffic: { requests: 60 } });
  t.equal((await web(30_000, { missing: ['c1'] })).trafficSince, undefined);
});

t.test('backends with the same port are told apart by what their nodes run', async (t) => {
  const target = {
    type: 'object',
    properties: { service: { type: 'string', refersTo: 'service' } },
  } as const;
  const lb = blueprint('lb', true);
  const backends = { type: 'object', description: 'Targets', additionalProperties: target } as const;
  const params = {
    service: 'db',
    backendPort: 5432,
    backends: { a: { service: 'web', port: 80 }, b: { service: 'api', port: 80 } },
  };
  const runs = (name: string, host: string, ...names: string[]) => ({
    ...ok,
    name,
    address: `${host}:9896`,
    services: names.map((service) => ({ ...web, service })),
  });
  const addresses = ['10.0.0.1:80', '10.0.0.1:5432', '10.0.0.2:80', '192.0.2.1:80'];
  const found = backendsOf({
    spec: { services: { lb: { blueprint: 'lb', nodes: 'all', params } } },
    blueprints: createBlueprintSet([{ ...lb, parameters: { ...lb.parameters, backends } }]),
    nodes: [runs('one', '10.0.0.1', 'web', 'db'), runs('two', '10.0.0.2', 'api')],
    traffic: addresses.map((backend) => ({ node: 'one', service: 'lb', backend, figures: figures(1) })),
    metrics: [],
  });
  t.strictSame(
    found.map(({ services }) => services),
    [['web'], ['db'], ['api'], []],
  );
});
