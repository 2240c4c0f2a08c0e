import t from 'tap';
import { builtinBlueprintsDir, compileManifest, loadBlueprints, parseSpec } from '../../index.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const download = { url: 'https://releases.test/a.tar.gz', sha256: '0'.repeat(64), port: 8080 };

/** The parameters that the node of a load balancer gets. `php`: changes to a PHP application on two nodes. */
function paramsOf(blueprint: string, params: object, php: { nodes?: string[]; params?: object } = {}) {
  const services = {
    php: {
      blueprint: 'app',
      nodes: php.nodes ?? ['a', 'b'],
      params: { ...download, phpRoot: '.', ...php.params },
    },
    other: { blueprint: 'app', nodes: ['a', 'b'], params: { ...download, port: 81, command: ['./a'] } },
    lb: { blueprint, nodes: ['lb'], params },
  };
  const spec = parseSpec(JSON.stringify({ cluster: 'c', services }), 'cluster.yaml');
  const node = { name: 'lb', site: 'here' };
  return compileManifest({ spec, blueprints, clusterId: 'c', node, revision: 1 }).services[0]?.params ?? {};
}

for (const balancer of ['haproxy', 'nginx-lb']) {
  t.test(`${balancer} keeps visitors on one node where PHP's sessions need it`, (t) => {
    const sticky = (params: object, php = {}) => paramsOf(balancer, params, php)['sticky'];
    t.equal(sticky({ service: 'php' }), 'cookie');
    t.equal(sticky({ service: 'other', paths: [{ path: '/blog', service: 'php', port: 8080 }] }), 'cookie');
    t.equal(sticky({ service: 'other' }), 'none');
    t.equal(sticky({ service: 'php', sticky: 'none' }), 'none');
    t.equal(sticky({ service: 'php' }, { nodes: ['a'] }), 'none');
    t.equal(sticky({ service: 'php' }, { params: { phpSessions: 'shared' } }), 'none');

    const php = { service: 'php', port: 8080 };
    const backends = {
      php,
      chosen: { ...php, sticky: 'ip' },
      raw: php,
      other: { service: 'other', port: 81 },
    };
    const sites = [{ hosts: ['a.example'], backend: 'php' }];
    t.same(paramsOf(balancer, { backends, sites, tcp: [{ listenPort: 82, backend: 'raw' }] })['backends'], {
      ...backends,
      php: { ...php, sticky: 'cookie' },
    });
    t.end();
  });
}
