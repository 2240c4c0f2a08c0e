import t from 'tap';
import { builtinBlueprintsDir } from '../blueprint-loader/blueprint-directory.js';
import { loadBlueprints } from '../blueprint-loader/load-blueprints.js';
import { reachabilityMistakes } from '../compiler/reachability.js';
import type { Spec } from '../spec/spec.js';
import { openPorts } from './exposure.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const contentOf = (services: object) => ({ spec: { cluster: 'c', services } as Spec, blueprints });
const nodesAt = (...places: string[]) =>
  places.map((place, index) => {
    const [site = '', address = ''] = place.split(' ');
    return { name: `n${index + 1}`, site, address };
  });
const twoSites = nodesAt('a 10.0.0.1', 'a 10.0.0.2', 'b 10.1.0.1');
const publicNodes = nodesAt('a 203.0.113.1', 'a 203.0.113.2', 'a 2001:db8::3');
const app = (nodes: string[], environment = {}, more = {}) => ({
  blueprint: 'app',
  nodes,
  params: { port: 8080, environment },
  ...more,
});
const db = { blueprint: 'postgresql', nodes: ['n1', 'n2', 'n3'] };

t.test('internal ports on public addresses are named until they are closed', async (t) => {
  const services = {
    db,
    shop: app(['n1']),
    direct: app(['n2']),
    edge: { blueprint: 'haproxy', nodes: ['n1'], params: { service: 'shop' } },
  };
  t.same(await openPorts(contentOf(services), twoSites), []);
  t.same(await openPorts(contentOf(services), publicNodes), [
    { service: 'db', ports: [2479, 2480, 5432, 8008, 8009], nodes: ['n1', 'n2', 'n3'] },
    { service: 'shop', ports: [8080], nodes: ['n1'] },
  ]);
  const closed = {
    ...services,
    db: { ...db, publicPorts: [5432] },
    shop: app(['n1'], {}, { reachableFrom: 'balancers' }),
  };
  t.same(await openPorts(contentOf(closed), publicNodes), []);
});

t.test("publicPorts is refused on a node that can't enforce it", async (t) => {
  const { spec } = contentOf({ db: { ...db, publicPorts: [] } });
  t.same(reachabilityMistakes(spec, blueprints, []), []);
  t.match(reachabilityMistakes(spec, blueprints, twoSites.slice(2)), [
    { key: 'publicPorts', message: /^n3 can't enforce/ },
  ]);
});
