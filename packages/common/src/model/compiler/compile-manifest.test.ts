import t from 'tap';
import { builtinBlueprintsDir, loadBlueprints } from '../../index.js';
import { createBlueprintSet } from '../blueprint/blueprint-set.js';
import { nodeRanks } from '../manifest/node-ranks.js';
import { blueprints, complaint, nodes, spec, web } from '../manifest/web-spec.test.support.js';
import { parseSpec } from '../spec/parse-spec.js';
import { compileManifest } from './compile-manifest.js';

t.test('a manifest holds what its node needs: defaults, then params, site, node', async (t) => {
  const text = spec(
    'blueprint: web\nnodes: all\nparams: {root: /a, pool: [{host: x}]}\nperSite: {south: {root: /b, port: 81}}\nperNode: {n2: {port: 82}}',
    '  only:\n    blueprint: web\n    nodes: {site: north}\n    params: {root: /}\n',
  );
  const common = { spec: parseSpec(text, 's'), blueprints, clusterId: 'c-1', revision: 7 };
  const [n1, n2] = nodes.map((node) => compileManifest({ ...common, node }));
  t.match(n1, { format: 1, clusterId: 'c-1', node: 'n1', revision: 7 });
  t.strictSame(
    n1?.services.map(({ name }) => name),
    ['web', 'only'],
  );
  t.strictSame(
    n2?.services.map(({ name }) => name),
    ['web'],
  );
  t.strictSame(n1?.services[0]?.params, { port: 80, root: '/a', pool: [{ host: 'x' }], paths: {} });
  t.strictSame(n2?.services[0], {
    name: 'web',
    blueprint: 'web',
    blueprintVersion: '1.0.0',
    params: { port: 82, root: '/b', pool: [{ host: 'x' }], paths: {} },
    variables: {},
    steps: web.steps,
    process: web.process,
    health: null,
    metrics: [],
    logs: [],
  });
});

t.test('services come after those that they need, nodes after those that run what theirs need', async (t) => {
  const service = (needs: readonly string[], nodes: readonly string[] | 'all') => ({
    blueprint: 'web',
    nodes,
    needs,
    params: { root: '/' },
  });
  const services = {
    lb: service(['gateway'], ['l1', 'both']),
    logs: service([], 'all'),
    gateway: service(['auth', 'cache'], ['g1', 'g2', 'both']),
    cache: service([], []),
    auth: service(['cache'], ['a1', 'g2']),
  };
  const places = ['l1', 'g1', 'both', 'g2', 'a1', 'idle'].map((name) => ({ name, site: 's' }));
  const sources = { blueprints, clusterId: 'c', revision: 1, spec: { cluster: 'd', services } };
  const order = (name: string) =>
    compileManifest({ ...sources, node: { name, site: 's' } }).services.map((one) => one.name);
  t.strictSame(order('both'), ['gateway', 'lb', 'logs']);
  t.strictSame(order('g2'), ['auth', 'gateway', 'logs']);
  t.strictSame(order('idle'), ['logs']);

  t.strictSame(Object.fromEntries(nodeRanks({ services }, places)), {
    ...{ idle: 0, a1: 0, g2: 1, g1: 2, both: 3, l1: 4 },
  });
  const circle = { a: service([], ['x', 'y']), b: service(['a'], ['x', 'y', 'z']), c: service(['b'], ['w']) };
  t.strictSame(
    Object.fromEntries(
      nodeRanks(
        { services: { ...circle, more: service([], ['x']) } },
        ['w', 'z', 'y', 'x'].map((name) => ({ name, site: 's' })),
      ),
    ),
    { x: 0, y: 0, z: 1, w: 2 },
    'nodes that need each other come together, those that need them after',
  );
  const middle = { ...circle, b: service(['a'], []) };
  t.strictSame(
    Object.fromEntries(
      nodeRanks({ services: middle }, [
        { name: 'w', site: 's' },
        { name: 'x', site: 's' },
      ]),
    ),
    { x: 0, w: 1 },
    'over a service that runs nowhere',
  );
});

t.test('a manifest that would not fit is not made', async (t) => {
  const service = { blueprint: 'web', nodes: 'all', params: { port: 0 } } as const;
  const sources = { blueprints, clusterId: 'c', node: { name: 'n1', site: 'x' }, revision: 1 };
  const compile = () =>
    compileManifest({
      ...sources,
      spec: { cluster: 'd', services: { web: service, x: { blueprint: 'y', nodes: 'all' } } },
    });
  t.throws(compile, {
    code: 'invalid_input',
    problems: [
      { message: 'services.web.params.port: expected a number >= 1, found number 0' },
      { message: 'services.web.params.root: missing, and blueprint "web" has no default' },
      { message: 'services.x: unknown blueprint "y"' },
    ],
  });
});

t.test('only on a node with many services, those behind a balancer are marked', async (t) => {
  const parameters = { to: { type: 'string', description: 'Target', refersTo: 'service' } } as const;
  const both = createBlueprintSet(
    [web, { ...web, name: 'lb', parameters }].map((one) => ({ ...one, directory: '' })),
  );
  const marked = (count: number) => {
    const apps = Array.from({ length: count }, (_, i) => [
      `application-${i}`,
      { blueprint: 'web', nodes: 'all', params: { root: '/' } },
    ]);
    const lb = { blueprint: 'lb', nodes: ['n2'], params: { to: 'application-2' } };
    const spec = { cluster: 'demo', services: { ...Object.fromEntries(apps), lb } };
    const { services } = compileManifest({
      spec,
      blueprints: both,
      clusterId: 'c',
      node: { name: 'n1', site: 'north' },
      revision: 1,
    });
    return services.filter(({ pooled }) => pooled).map(({ name }) => name);
  };
  t.same(marked(30), ['application-2']);
  t.same(marked(3), []);
});

t.test('a spec with quoted numbers gives the same manifest', async (t) => {
  const quoted = spec(
    'blueprint: web\nnodes: all\nparams: {root: /, port: "8080"}\nperNode: {n1: {paths: {/: {to: a, retries: ["2"]}}}}',
  );
  const manifestOf = (text: string) =>
    compileManifest({
      spec: parseSpec(text, 'cluster.yaml'),
      blueprints,
      clusterId: 'c-1',
      revision: 1,
      node: { name: 'n1', site: 'north' },
    });
  t.equal(complaint(quoted), 'fine');
  t.strictSame(manifestOf(quoted), manifestOf(quoted.replaceAll('"', '')));
  t.equal(parseSpec(spec('blueprint: web\ncount: "2"'), 'cluster.yaml').services['web']?.count, 2);
  t.match(complaint(quoted.replace('8080', '0')), 'port: expected a number >= 1');
});

t.test('specs share the entries that a change neither names nor affects', async (t) => {
  const builtin = await loadBlueprints([builtinBlueprintsDir()]);
  const services = {
    web: { blueprint: 'nginx', nodes: 'all', params: { listenPort: 8080 } },
    lb: { blueprint: 'haproxy', nodes: ['n1'], params: { service: 'web' } },
    other: { blueprint: 'nginx', nodes: 'all', params: { listenPort: 81, body: { secret: 'page' } } },
  };
  const compile = (changed: object, page = '1') =>
    compileManifest({
      spec: parseSpec(JSON.stringify({ cluster: 'c', services: { ...services, ...changed } }), 's'),
      ...{
        blueprints: builtin,
        clusterId: 'c',
        revision: 1,
        node: { name: 'n1', site: 's' },
        secrets: { page },
      },
    }).services;
  const compiledAgain = (changed: object, page?: string): string[] => {
    const before = compile({});
    return compile(changed, page).flatMap((entry) => (before.includes(entry) ? [] : entry.name));
  };
  t.strictSame(compiledAgain({}), []);
  t.strictSame(compiledAgain({}, '2'), ['other'], 'a new version of its secret');
  t.strictSame(compiledAgain({ web: { ...services.web, params: { listenPort: 8080, body: 'new' } } }), [
    'web',
  ]);
  t.strictSame(
    compiledAgain({ web: { ...services.web, params: { listenPort: 8081 } } }),
    ['web', 'lb'],
    'the load balancer follows the port',
  );
  t.strictSame(
    compiledAgain({ lb: { ...services.lb, nodes: ['n1', 'n2'] } }),
    ['web', 'lb'],
    'nginx trusts the addresses of its load balancers',
  );
  t.strictSame(compiledAgain({ twin: services.other }), ['twin'], 'an equal definition has its own name');
});
