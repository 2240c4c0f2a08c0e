import type { TrafficWindow } from '@shoal/common';
import t from 'tap';
import { policyOf } from '../../fleet/rollout/policy.js';
import { beginRollout, type RolloutNode } from '../../fleet/rollout/state.js';
import type { Period } from './ask-nodes.js';
import { ChangeWatch, type ChangeWatchDeps } from './change-watch.js';

const startedAt = 3_600_000;

/** `services`: their traffic on node a. `goodUntil`: when an earlier, bad revision reached it. */
async function wasServingWell(
  services: Record<string, Partial<TrafficWindow>>,
  goodUntil = startedAt,
): Promise<boolean> {
  const evidence = Object.keys(services).map((service) => ({ service }));
  const deps = {
    nodes: { place: () => ({}), connection: () => null, measured: () => ({ evidence, services: [] }) },
    questions: {
      atBalancers: async () => undefined,
      async atNodes(service: string, periods: readonly Period[]) {
        const window = { ms: 60_000, requests: 600, errors: 0, latency: [], ...services[service] };
        return { windows: new Map(periods.map(({ node }) => [node, window])) };
      },
    },
    topology: { content: { spec: {} }, httpPools: () => [], needs: () => [] },
    ...{ rehearsals: [], intended: [], strictness: {} },
    rollouts: { newest: { revision: 2 } },
    goodUntil: new Map([['a', goodUntil]]),
    now: () => startedAt + 20_000,
  };
  const watch = new ChangeWatch(2, deps as unknown as ChangeWatchDeps);
  const nodes = [
    { node: 'a', batch: 1, attempt: 1, status: 'succeeded', startedAt, endedAt: startedAt } as RolloutNode,
  ];
  await watch.look({ ...beginRollout({ revision: 2, from: 1, at: 0, policy: policyOf() }), nodes });
  return watch.wasServingWell('a');
}

t.test('a node was serving well if it had requests and no errors just before its turn', async (t) => {
  t.equal(await wasServingWell({ shop: {}, idle: { requests: 0 } }), true);
  t.equal(await wasServingWell({ shop: {}, api: { errors: 1 } }), false);
  t.equal(await wasServingWell({ idle: { requests: 0 } }), false);
  t.equal(await wasServingWell({ shop: {} }, startedAt - 90_000), false, 'only an earlier minute is known');
});
