import {
  createBlueprintSet,
  type LoadedBlueprint,
  type NodeView,
  noticeText,
  type Scope,
} from '@shoal/common';
import t from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { Routes, type RoutesDeps } from './routes.js';

const places = [
  { name: 'b1', site: 'berlin' },
  { name: 'p1', site: 'paris' },
];
const haproxy = { name: 'haproxy', version: '1.5.0', parameters: { sites: {}, listenPort: { default: 80 } } };
const page = { maintenance: { enabled: true } };
const balancer = (site: object) => ({ blueprint: 'haproxy', nodes: 'all', params: { sites: [site] } });
const services = {
  edge: balancer({ hosts: ['*.example'], ...page }),
  inner: balancer({ hosts: ['shop.example'], routes: [{ path: '/cart', ...page }] }),
};
const layout = { siteOf: (node: string) => places.find(({ name }) => name === node)?.site, runs: () => true };
const routes = new Routes({
  nodes: { places: () => places, addressedPlaces: () => places, view: () => ({}) as NodeView },
  rollouts: { versions: { wanted: 3 } },
  manifests: {
    content: async () => ({
      spec: { services },
      blueprints: createBlueprintSet([haproxy as unknown as LoadedBlueprint]),
    }),
  },
  scopes: { reach: (actor: Actor) => new ResolvedScope(actor, layout) },
} as unknown as RoutesDeps);

async function tested(scope: Scope | undefined, names: object = {}): Promise<string> {
  const actor = { name: 'ann', role: 'viewer', scope } as Actor;
  const { revision, balancers } = await routes.test({ url: 'http://shop.example/', ...names }, actor);
  return `${revision}: ${balancers.map(({ service, nodes }) => `${service} ${nodes}`).join('; ')}`;
}

t.test('the running revision is tested, on the balancers in the scope', async (t) => {
  t.equal(await tested(undefined), '3: edge b1,p1; inner b1,p1');
  t.equal(await tested(undefined, { service: 'inner', node: 'p1' }), '3: inner p1');
  t.equal(await tested({ sites: ['paris'], services: ['edge'] }), '3: edge p1');
  await t.rejects(tested({ services: ['edge'] }, { service: 'inner' }), { code: 'permission_denied' });
  await t.rejects(tested({ services: ['web'] }), { code: 'not_found', hint: /^(?!.*edge)/ });
  await t.rejects(tested(undefined, { service: 'edg' }), { message: /no load balancer "edg".*edge/ });
});

t.test('each maintenance page has a notice', async (t) => {
  t.strictSame((await routes.notices()).map(noticeText), [
    "*.example shows a maintenance page on edge. Turn it off: shoal route maintenance off '*.example'",
    'shop.example/cart shows a maintenance page on inner. Turn it off: shoal route maintenance off shop.example/cart',
  ]);
  t.match(await routes.notices((_, service) => service === 'inner'), { length: 1 });
});
