import t from 'tap';
import { builtinBlueprintsDir, loadBlueprints, parseSpec, withImpliedNeeds } from '../../index.js';
import { awaitedServices, dependenciesOf, serviceGraph } from './service-graph.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

function contentOf(services: Readonly<Record<string, object>>) {
  const placed = Object.entries(services).map(([name, one]) => [name, { nodes: 'all', ...one }]);
  const text = JSON.stringify({ cluster: 'c', services: Object.fromEntries(placed) });
  return { spec: parseSpec(text, 'cluster.yaml'), blueprints };
}

const app = (port: number, environment: object = {}) => ({ blueprint: 'app', params: { port, environment } });
const call = (address: string) => ({ address, via: 'proxy' });

const shop = contentOf({
  vip: { blueprint: 'keepalived', params: { service: 'lb' } },
  lb: { blueprint: 'haproxy', params: { service: 'shop' }, perNode: { n2: { threads: 2 } } },
  shop: { ...app(3000, { API: call('api'), DB: call('db'), MAIL: { host: 'mail' } }), needs: ['mail'] },
  api: app(4000, { SHOP: call('shop') }),
  mail: app(25),
  db: { blueprint: 'postgresql' },
});

t.test('each place at which a service uses another is one edge of its kind', async (t) => {
  const edges = serviceGraph(shop).edges();
  t.strictSame(
    edges.map(
      ({ from, kind, to, port, path }) => `${from} ${kind} ${to}:${port ?? '?'} at ${path.join('.')}`,
    ),
    [
      'vip named lb:? at params.service',
      'lb backend shop:3000 at params.service',
      'shop needs mail:? at needs.0',
      'shop call api:4000 at params.environment.API',
      'shop address db:5432 at params.environment.DB',
      'shop address mail:? at params.environment.MAIL',
      'api call shop:3000 at params.environment.SHOP',
    ],
  );
});

t.test('the graph says who uses a service, and what one depends on', async (t) => {
  const graph = serviceGraph(shop);
  t.match(graph.to('shop'), [{ from: 'lb' }, { from: 'api' }]);
  t.match(graph.to('shop', 'call'), [{ from: 'api' }]);
  t.strictSame(graph.dependencies('shop'), ['mail', 'api']);
  t.strictSame(graph.allDependencies('api'), ['shop', 'mail'], 'a cycle ends');
  t.strictSame(dependenciesOf(['lb', 'shop'], shop), ['api', 'mail']);
  t.strictSame([graph.from('constructor'), graph.to('constructor')], [[], []]);
});

t.test('a spec has one graph, and a question about one service reads no unrelated one', async (t) => {
  const services = {
    ...shop.spec.services,
    get other(): never {
      throw new Error('read');
    },
  };
  const graph = serviceGraph({ spec: { services }, blueprints });
  t.equal(serviceGraph({ spec: { services }, blueprints }), graph);
  t.strictSame(graph.allDependencies('lb'), ['shop', 'mail', 'api']);
});

t.test('the next revision keeps the edges of a service, until it or one that it uses changes', async (t) => {
  const edgeOf = (services: object, name = 'lb') =>
    serviceGraph(
      contentOf({ [name]: { blueprint: 'haproxy', params: { service: 'web' } }, ...services }),
    ).from(name)[0];
  const first = edgeOf({ web: app(80), other: app(81) });
  t.equal(edgeOf({ web: app(80), other: app(82) }), first);
  t.match(edgeOf({ web: app(83) }), { port: 83 });
  t.equal(edgeOf({})?.pool, undefined, 'the service is removed');
  t.match(edgeOf({ web: app(80) }), { port: 80 }, 'and added again');
  t.match(edgeOf({ web: app(80) }, 'twin'), { from: 'twin' }, 'an equal definition under another name');
});

t.test(
  "a caller's release only waits for that of the service if the call is new, or bypasses the proxy",
  async (t) => {
    const awaited = (...shops: object[]) =>
      awaitedServices(
        ['shop'],
        shops.map((shop) => {
          const { spec: written } = contentOf({ api: app(80), shop });
          return { spec: withImpliedNeeds(written, blueprints), written, blueprints };
        }),
      );
    const [calling, direct] = [app(80, { TO: call('api') }), app(80, { TO: { address: 'api' } })];
    t.strictSame(awaited(calling, calling), []);
    t.strictSame(awaited(calling, app(80)), ['api']);
    t.strictSame(awaited(direct, direct), ['api']);
    t.strictSame(awaited({ ...calling, needs: ['api'] }, calling), ['api'], 'or if it is a written need');
  },
);
