import t from 'tap';
import { builtinBlueprintsDir, compileManifest, loadBlueprints, parseSpec, type Spec } from '../../index.js';
import { backendPortWarnings } from './pool-ports.js';
import { routesOf } from './pools.js';
import { poolsAmong, serviceGraph } from './service-graph.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

function spec(balancer: object, web: object = { params: { listenPort: 8080 } }): Spec {
  const services = {
    web: { blueprint: 'nginx', nodes: 'all', ...web },
    lb: { blueprint: 'haproxy', nodes: 'all', params: balancer },
  };
  return parseSpec(JSON.stringify({ cluster: 'c', services }), 'cluster.yaml');
}

const poolsOf = (spec: Spec) => poolsAmong(serviceGraph({ spec, blueprints }).edges());

function backendPort(of: Spec): unknown {
  const node = { name: 'one', site: 'here' };
  const { services } = compileManifest({ spec: of, blueprints, clusterId: 'c', node, revision: 1 });
  return services.find(({ name }) => name === 'lb')?.params['backendPort'];
}

t.test('backendPort is the port of the service, unless it is set or that has several', (t) => {
  t.equal(backendPort(spec({ service: 'web' })), 8080);
  t.equal(backendPort(spec({ service: 'web' }, {})), 80);
  t.equal(backendPort(spec({ service: 'web', backendPort: 81 })), 81);
  t.equal(backendPort(spec({ service: 'web', port: 82 })), 82);
  t.equal(backendPort(spec({ service: 'web' }, { perNode: { two: { listenPort: 81 } } })), 0);
  t.end();
});

t.test("a port that the service doesn't have gets a warning", (t) => {
  t.strictSame(backendPortWarnings(spec({ service: 'web', backendPort: 8081 }), blueprints), [
    'lb sends requests to port 8081 of web, but web listens on 8080',
  ]);
  t.strictSame(backendPortWarnings(spec({ service: 'web' }), blueprints), []);
  const second = { params: { extraConfig: 'listen 8081;' } };
  t.strictSame(backendPortWarnings(spec({ service: 'web', backendPort: 8081 }, second), blueprints), []);
  t.end();
});

t.test('pools and routes follow from the parameters', (t) => {
  const params = {
    backends: {
      shop: { service: 'web', port: 1, sticky: 'cookie', tls: { serverName: 'web' } },
      raw: { service: 'web', port: 2 },
    },
    sites: [{ hosts: ['*.shop.example'], redirect: '/a', routes: [{ path: '/a', split: { shop: 100 } }] }],
    tcp: [{ listenPort: 3, backend: 'raw' }],
  };
  t.strictSame(poolsOf(spec(params)), [
    { balancer: 'lb', service: 'web', port: 1, protocol: 'https', isSticky: true },
    { balancer: 'lb', service: 'web', port: 2, protocol: 'tcp', isSticky: false },
  ]);
  t.match(poolsOf(spec({ service: 'web', preferSite: true })), [{ prefersSite: true }]);
  t.same(
    routesOf(params).map(({ host, path }) => host + path),
    ['www.shop.example/a', 'www.shop.example/'],
  );
  t.end();
});
