import t from 'tap';
import { isPublicAddress } from '../../base/public-address.js';
import { builtinBlueprintsDir } from '../blueprint-loader/blueprint-directory.js';
import { loadBlueprints } from '../blueprint-loader/load-blueprints.js';
import type { Spec } from '../spec/spec.js';
import { plainLinks } from './plain-links.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const contentOf = (services: object) => ({ spec: { cluster: 'c', services } as Spec, blueprints });
const nodesAt = (...places: string[]) =>
  places.map((place, index) => {
    const [site = '', address = ''] = place.split(' ');
    return { name: `n${index + 1}`, site, address };
  });
const oneNetwork = nodesAt('a 10.0.0.1', 'a 10.0.0.2', 'a 10.0.0.3');
const twoSites = nodesAt('a 10.0.0.1', 'a 10.0.0.2', 'b 10.1.0.1');
const publicNodes = nodesAt('a 203.0.113.1', 'a 203.0.113.2', 'a 2001:db8::3');
const app = (nodes: string[], environment = {}) => ({
  blueprint: 'app',
  nodes,
  params: { port: 8080, environment },
});
const db = { blueprint: 'postgresql', nodes: ['n1', 'n2', 'n3'] };

t.test('private, shared and local addresses are not public', async (t) => {
  const inside = [
    '10.1.2.3',
    '172.16.0.1',
    '172.31.9.9',
    '192.168.1.1',
    '100.64.0.1',
    '100.127.0.1',
    '127.0.0.1',
    'fd00::1',
    'fe80::1',
    '::1',
    'web',
    '',
  ];
  t.same(inside.filter(isPublicAddress), []);
  const outside = ['172.15.0.1', '172.32.0.1', '100.128.0.1', '101.0.0.1', '2001:db8::1', 'fd::1'];
  t.same(outside.filter(isPublicAddress), outside);
});

t.test('links without TLS are named if they can leave a site or use a public address', async (t) => {
  const content = contentOf({
    db,
    shop: app(['n1', 'n3'], { DB: { address: 'db', via: 'proxy' }, NEAR: { address: 'near' } }),
    near: app(['n1', 'n2'], { SAFE: { address: 'shop', via: 'proxy', tls: { serverName: 'shop' } } }),
    local: app(['n2']),
    edge: { blueprint: 'haproxy', nodes: ['n1'], params: { service: 'local' } },
    own: { blueprint: 'haproxy', nodes: ['n2'], params: { service: 'local' } },
  });
  t.same(plainLinks(content, oneNetwork), []);
  t.same(plainLinks(content, nodesAt('a 127.0.0.1', 'b 127.0.0.2', 'c')), [], 'one machine');
  t.same(plainLinks(content, twoSites), [{ from: 'shop', to: 'near' }]);
  t.same(plainLinks(content, publicNodes), [
    { from: 'edge', to: 'local' },
    { from: 'shop', to: 'near' },
  ]);
});
