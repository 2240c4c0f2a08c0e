import t from 'tap';
import { poolTarget } from './member-ports.js';
import { servingMembers, type TemplateMember } from './serving.js';
import { backendId, surgeTag, withSurges } from './surge.js';

const tags = surgeTag(
  new Map([
    ['blog', { port: 9001, replaces: 9000 }],
    ['shop', { port: 8081, replaces: 8080 }],
  ]),
);

function pool(state: Partial<TemplateMember>, port = 8080, mainPorts = {}): string[] {
  const member = { host: '10.0.0.1', tags, services: { shop: 'healthy' }, draining: [], ...state };
  return servingMembers(
    withSurges([member as TemplateMember], poolTarget('shop', port, mainPorts)),
    'shop',
  ).map(backendId);
}

t.test('a second copy only serves while its instance drains', async (t) => {
  t.same(pool({}), ['10.0.0.1']);
  t.same(pool({ draining: ['shop'] }), ['10.0.0.1 8081']);
  t.same(pool({ draining: ['shop'], services: { shop: 'unhealthy' } }), ['10.0.0.1 8081']);
});

t.test('a copy stands in for a main port that the load balancer knows by another number', async (t) => {
  const state = { draining: ['shop'], tags: { ...tags, prt: 'shop:8080' } };
  t.same(pool(state, 7000, { shop: 7000 }), ['10.0.0.1 8081']);
  t.same(pool(state, 7000, { shop: 8080 }), ['10.0.0.1']);
});

t.test("a copy doesn't stand in for another port, or with a damaged tag", async (t) => {
  t.same(pool({ draining: ['shop'] }, 9000), ['10.0.0.1']);
  t.same(pool({ draining: ['shop'], tags: { srg: `${tags['srg']} backup` } }), ['10.0.0.1']);
});
