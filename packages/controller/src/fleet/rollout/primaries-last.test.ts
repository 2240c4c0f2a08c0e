import type { ManifestService } from '@shoal/common';
import t from 'tap';
import type { ObservedNode } from '../nodes/observed-node.js';
import { primaryChange, withPrimariesLast } from '../nodes/primaries-last.js';
import type { MeasuredState } from '../nodes/report.js';
import { World } from './world.test.support.js';

const peers = ['a', 'b', 'c'];
const primary = { peers, onlyShared: true };

/** The order in which a rollout offers the change. */
function order(nodes: Record<string, Partial<ObservedNode>>, strategy: 'one-by-one' | 'all-at-once'): string {
  const world = new World();
  for (const [name, part] of Object.entries(nodes))
    world.add(name, { ...(peers.includes(name) && { peerServices: ['db'] }), ...part });
  for (const [name, node] of withPrimariesLast(world.nodes)) world.nodes.set(name, node);
  const offered: string[] = [];
  for (let state = world.begin({ strategy }); state.status === 'running'; state = world.settle(state)) {
    for (const { node } of state.nodes.filter(({ status }) => status === 'offered')) {
      offered.push(node);
      world.runs(node);
    }
  }
  return offered.join(' ');
}

for (const strategy of ['one-by-one', 'all-at-once'] as const) {
  t.test(`${strategy}: the primary comes after its replicas`, async (t) => {
    t.equal(order({ a: { primary }, b: {}, c: {} }, strategy), 'b c a');
    t.equal(
      order({ a: { primary }, b: { rank: 1 }, c: { rank: 1 } }, strategy),
      'b c a',
      'which also run its users',
    );
    t.equal(
      order({ a: { primary, healthy: false }, b: {}, c: {} }, strategy),
      'a b c',
      'unless it is unhealthy',
    );
  });
}

t.test('a primary stays before the nodes that may need it', async (t) => {
  const later = { b: { rank: 1 }, c: { rank: 1 } };
  t.equal(order({ a: { primary: { peers, onlyShared: false } }, ...later }, 'one-by-one'), 'a b c');
  t.equal(order({ a: { primary }, app: { rank: 1 }, ...later }, 'one-by-one'), 'a app b c');
  t.equal(order({ a: { primary }, app: { rank: 2 }, ...later }, 'one-by-one'), 'b c a app');
});

t.test('only a change of the service of which a node is the primary counts', async (t) => {
  const service = (name: string, version: number, more = {}) =>
    ({ name, params: { version }, ...more }) as unknown as ManifestService;
  const [db, web] = [
    (version: number) => service('db', version, { peers }),
    (one: number) => service('web', one),
  ];
  const measured = (isPrimary: boolean) =>
    ({ services: [{ service: 'db', primary: isPrimary }] }) as unknown as MeasuredState;
  const before = [db(1), web(1)];
  t.same(primaryChange([db(2), web(1)], before, measured(true)), primary);
  t.same(primaryChange([db(2), web(2)], before, measured(true)), { peers, onlyShared: false });
  t.equal(primaryChange([db(1), web(2)], before, measured(true)), undefined);
  t.equal(primaryChange([db(2), web(1)], before, measured(false)), undefined);
});
