import { builtinBlueprintsDir, loadBlueprints, type NodeView, type Params } from '@shoal/common';
import t from 'tap';
import { publicAddresses, serviceAddresses } from './service-addresses.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const v4 = { name: 'a', site: 'x', address: '10.0.0.1:7946' };
const v6 = { name: 'b', site: 'x', address: '[fd00::2]:7946' };

function addresses(blueprint: string, params: Params, nodes = [v4]): Promise<string[]> {
  const found = blueprints.get(blueprint);
  if (found === undefined) throw new Error(`no blueprint ${blueprint}`);
  return serviceAddresses('one', { blueprint, nodes: 'all', params }, found, nodes);
}

t.test('without a template, the ports for clients are the addresses', async (t) => {
  const nodes = [v4, v6, { ...v4, name: 'new', address: '' }];
  t.strictSame(await addresses('nginx', { listenPort: 80 }, nodes), ['http://10.0.0.1', 'http://[fd00::2]']);
  t.strictSame(await addresses('postgresql', { listenPort: 5432 }, [v6]), ['[fd00::2]:5432']);
  t.strictSame(await addresses('redis-client', {}), [], 'it only listens on loopback');
});

t.test('load balancers list the names of their sites first', async (t) => {
  const sites = [
    { hosts: ['*.shop.example', 'shop.example'], tls: { certificate: 'shop' } },
    { hosts: ['old.example'] },
  ];
  for (const blueprint of ['haproxy', 'nginx-lb']) {
    t.strictSame(
      await addresses(blueprint, {
        sites,
        service: 'web',
        listenPort: 8080,
        tlsPort: 443,
        tcp: [{ listenPort: 5000 }],
      }),
      [
        'https://shop.example',
        'http://old.example:8080',
        'https://10.0.0.1',
        'http://10.0.0.1:8080',
        '10.0.0.1:5000',
      ],
    );
    t.strictSame(
      await addresses(blueprint, { sites }),
      ['https://shop.example', 'http://old.example'],
      'without a service for other names, its own address leads nowhere',
    );
  }
});

t.test('other blueprints say where they are reached', async (t) => {
  t.strictSame(await addresses('keycloak', { publicUrl: 'https://id.example' }, [v4, v6]), [
    'https://id.example',
  ]);
  t.strictSame(await addresses('keepalived', { addresses: ['10.0.0.9'] }), ['10.0.0.9']);
  t.strictSame(await addresses('krakend', { listenPort: 81 }), ['http://10.0.0.1:81']);
  t.strictSame(await addresses('krakend', { configuration: { port: 82, tls: {} } }), ['https://10.0.0.1:82']);
  t.strictSame(await addresses('container', { port: 83, healthPath: '/' }), ['http://10.0.0.1:83']);
});

t.test('the public addresses of a service are those that lead to it', async (t) => {
  const params = {
    service: 'blog',
    listenPort: 8080,
    backends: { shop: { service: 'shop' }, api: { service: 'api' } },
    sites: [
      {
        hosts: ['*.shop.example', 'shop.example'],
        tls: { certificate: 'shop' },
        backend: 'shop',
        routes: [
          { path: '/api', backend: 'api' },
          { path: '/cart', backend: 'shop' },
        ],
      },
    ],
  };
  const spec = { services: { edge: { blueprint: 'haproxy', nodes: ['b'], params } } };
  const of = (name: string) => publicAddresses(name, { spec, blueprints }, [v4, v6] as NodeView[]);
  t.strictSame(of('shop'), ['https://shop.example']);
  t.strictSame(of('api'), ['https://shop.example/api']);
  t.strictSame(of('blog'), ['http://[fd00::2]:8080']);
  t.strictSame(of('worker'), []);
});
