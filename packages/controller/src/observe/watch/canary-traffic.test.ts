import type { RolloutNodeView, RolloutView, TrafficFigures } from '@shoal/common';
import t from 'tap';
import { rolloutView } from '../../fleet/rollout/view.js';
import { World } from '../../fleet/rollout/world.test.support.js';
import type { CompiledManifest } from '../../records/manifests/compiler.js';
import type { RecentTraffic } from '../telemetry/storage.js';
import { CanaryComparison } from './canary-traffic.js';

const minute = 60_000;

function figures(requests: number, errors: number, p95: number | null): TrafficFigures {
  const errorRate = requests === 0 ? null : errors / requests;
  return { requests, perSecond: requests / 60, errors, errorRate, refused: 0, p50: p95, p95, p99: p95 };
}

const of = (
  node: string,
  service: string,
  shown: TrafficFigures,
  backend: string | null = null,
): RecentTraffic => ({
  ...{ node, service, backend },
  figures: shown,
});

/** Each node runs `web`, which the revision changes, and `cache`, which it doesn't. */
const manifestAt = (revision: number): CompiledManifest =>
  ({
    manifest: { services: [{ name: 'web', params: { revision } }, { name: 'cache' }] },
  }) as unknown as CompiledManifest;

/** A canary on `a` that has run for this long; `change`: another state of its nodes. */
async function compared(
  recent: readonly RecentTraffic[],
  ranMs: number,
  change: (rollout: RolloutView) => RolloutView = (rollout) => rollout,
  isShown?: (traffic: RecentTraffic) => boolean,
) {
  const world = new World();
  for (const name of ['a', 'b', 'c', 'd']) world.add(name);
  const begun = world.begin({ strategy: 'canary' });
  world.runs('a');
  const rollout = rolloutView(world.settle(begun));
  const asked: number[] = [];
  const comparison = new CanaryComparison({
    traffic: {
      recent: (ms) => {
        asked.push(ms);
        return recent;
      },
    },
    manifests: { prepare: async () => undefined, at: (_, revision) => manifestAt(revision) },
    nodes: { place: (name) => ({ name, site: 'here' }) },
    now: () => (rollout.nodes[0]?.endedAt ?? 0) + ranMs,
  });
  return { view: await comparison.of(change(rollout), isShown), asked };
}

t.test('the canary is compared with the other nodes, service by service', async (t) => {
  const recent = [
    of('a', 'web', figures(600, 60, 0.2)),
    of('b', 'web', figures(600, 0, 0.01)),
    of('c', 'web', figures(300, 3, 0.03)),
    of('d', 'web', figures(0, 0, null)),
    of('a', 'web', figures(600, 60, 0.2), '10.0.0.9:80'),
    of('a', 'cache', figures(9, 0, 0.1)),
  ];
  const { view, asked } = await compared(recent, 2 * minute);
  t.same(asked, [2 * minute], 'since the canary runs it');
  t.match(view?.services, [
    {
      service: 'web',
      canary: { nodes: 1, requests: 600, perSecond: 10, errors: 60, errorRate: 0.1, p95: 0.2 },
      others: { nodes: 3, requests: 900, perSecond: 15, errors: 3, errorRate: 3 / 900, p95: 0.03 },
    },
  ]);
  t.equal(view?.services.length, 1, 'only what the revision changes');
  t.same((await compared(recent, 0)).asked, [10_000]);
  t.same((await compared(recent, 60 * minute)).asked, [15 * minute]);
});

t.test('there is nothing to compare before and after the canary', async (t) => {
  const withNode = (index: number, part: Partial<RolloutNodeView>) => (rollout: RolloutView) => ({
    ...rollout,
    nodes: rollout.nodes.map((node, at) => (at === index ? { ...node, ...part } : node)),
  });
  const changes = [
    withNode(0, { status: 'offered' }),
    withNode(1, { status: 'offered' }),
    (rollout: RolloutView) => ({ ...rollout, status: 'undoing' as const }),
    (rollout: RolloutView) => ({ ...rollout, status: 'aborted' as const }),
    (rollout: RolloutView) => ({ ...rollout, strategy: 'batches' as const }),
  ];
  for (const change of changes) t.equal((await compared([], minute, change)).view, undefined);
});

t.test("traffic outside the caller's scope isn't counted", async (t) => {
  const recent = ['a', 'b', 'c'].map((node) => of(node, 'web', figures(100, 0, 0.1)));
  const { view } = await compared(recent, minute, undefined, ({ node }) => node !== 'c');
  t.match(view?.services, [{ canary: { requests: 100 }, others: { nodes: 1, requests: 100 } }]);
});
