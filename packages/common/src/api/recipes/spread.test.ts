import t from 'tap';
import { setInYaml } from '../../base/config/set-in-yaml.js';
import { loadYaml } from '../../base/lazy.js';
import type { Spec } from '../../model/spec/spec.js';
import { application } from './application.js';
import { identityCluster } from './identity-cluster.js';
import type { Recipe } from './recipe.js';
import { recipes } from './recipes.js';

/** `places`: the site and the address of n1, n2 and so on. The recipe runs on the first two. */
function specOf(recipe: Recipe, places: readonly string[], texts = {}, spec: Partial<Spec> = {}): Spec {
  const nodes = places.map((place, index) => {
    const [site = '', address = '', facts = 'firewall'] = place.split(' ');
    return { name: `n${index + 1}`, site, address, facts: { [facts]: 'nftables' } };
  });
  const before = { services: {}, ...spec };
  const around = { spec: before, secrets: [], certificates: [], isOneMachine: false, nodes };
  const answers = {
    name: 'shop',
    nodes: ['n1', 'n2'],
    texts: { host: 'shop.example', database: 'new', ...texts },
  };
  return loadYaml().parse(
    setInYaml(loadYaml().stringify(before), recipe.add(answers, around).edits)?.text ?? '',
  );
}

const twoSites = ['east 10.0.0.1:9896', 'west 10.1.0.1:9896', 'south 10.2.0.1:9896'];

t.test('within one private network, a recipe adds nothing', async (t) => {
  const spec = specOf(application, ['a 10.0.0.1:9896', 'a [fd00::2]:9896', 'b 203.0.113.1:9896']);
  t.notMatch(JSON.stringify(spec), /network|publicPorts|preferSite/);
});

t.test('public addresses need no setting', async (t) => {
  const { services } = specOf(application, ['a [2001:db8::1]:9896', 'a [2001:db8::2]:9896']);
  t.notMatch(JSON.stringify(services), /publicPorts|reachableFrom/);
  t.equal(services['shop-lb']?.params?.['preferSite'], undefined);
});

t.test('several sites also get local traffic, and a voter on request', async (t) => {
  t.match(specOf(application, twoSites, { voter: 'n3' }), {
    services: {
      shop: { nodes: { length: 2 } },
      'shop-db': { nodes: ['n1', 'n2', 'n3'], params: { voters: ['n3'] } },
      'shop-lb': { params: { preferSite: true } },
    },
  });
});

t.test('a gateway at several sites calls the instances at its own', async (t) => {
  const gateway = recipes.find(({ id }) => id === 'api-gateway') as Recipe;
  const services = { users: { blueprint: 'app', nodes: 'all', params: { port: 8090 } } } as const;
  const paramsAt = (places: readonly string[]) =>
    specOf(gateway, places, { service: 'users', path: '/' }, { services }).services['shop']?.params;
  t.match(paramsAt(twoSites), { service: 'users', preferSite: true });
  t.equal(paramsAt(['a 10.0.0.1:9896', 'a 10.0.0.2:9896'])?.['preferSite'], undefined);
});

t.test("an external load balancer still reaches Keycloak's ports", async (t) => {
  const { services } = specOf(identityCluster, twoSites, {
    external: 'yes',
    proxies: '192.0.2.1',
    realm: 'main',
  });
  t.same(services['shop']?.publicPorts, [8443, 9000]);
});
