import t from 'tap';
import { policyOf } from '../../fleet/rollout/policy.js';
import { beginRollout, type RolloutNode, type RolloutState } from '../../fleet/rollout/state.js';
import { blueprints } from './caller-cluster.test.support.js';
import { type GateSources, rolloutGate } from './rollout-gate.js';
import { Topology } from './topology.js';

const services = {
  db: { blueprint: 'postgresql', nodes: ['a', 'b'] },
  shop: { blueprint: 'app', nodes: ['a', 'b'], needs: ['db'], params: { port: 80 } },
};

/** Whether `shop` may serve nothing on node a, while node b has this status. */
function isPending(
  status: RolloutNode['status'],
  more: Partial<RolloutState> = {},
  running: string[] = [],
): boolean | undefined {
  const sources = {
    topology: new Topology({ spec: { cluster: 'shoal', services }, blueprints }),
    nodes: {
      places: () => ['a', 'b'].map((name) => ({ name, labels: {} })),
      view: () => ({ services: running.map((service) => ({ service })) }),
    },
    rehearsals: [{ service: 'shop', paths: [{ path: '/', pending: false }] }],
    intended: [],
    strictness: {},
  } as unknown as GateSources;
  const state = {
    ...beginRollout({ revision: 1, from: 0, at: 0, policy: policyOf() }),
    services: ['db', 'shop'],
    nodes: [
      { node: 'a', status: 'offered' },
      { node: 'b', status },
    ] as RolloutNode[],
    ...more,
  };
  const turn = { node: 'a', batch: 1, services: ['db', 'shop'], earlier: () => [] };
  return rolloutGate(state, turn, sources).rehearsals?.[0]?.paths?.[0]?.pending;
}

t.test('a new service must serve once the rollout has brought all that it uses', async (t) => {
  t.equal(isPending('pending'), true);
  t.equal(isPending('offered'), true);
  t.equal(isPending('succeeded'), false);
  t.equal(isPending('pending', { services: ['shop'] }), false, 'the database is no part of the rollout');
  t.equal(isPending('pending', {}, ['shop']), false, 'an old version is still compared with');
});

t.test('a restored or moved instance is not refused for what it serves', async (t) => {
  t.equal(isPending('succeeded', { policy: { ...policyOf(), isUrgent: true } }), true);
});
