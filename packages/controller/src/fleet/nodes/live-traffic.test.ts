import t from 'tap';
import { LiveTraffic } from './live-traffic.js';
import type { Nodes } from './nodes.js';

/** Connected nodes that record what they are asked. */
function nodesOf(names: readonly string[]) {
  const asked: [node: string, everyMs: number, forMs: number][] = [];
  const sessions = names.map((node) => ({
    node,
    outbox: {
      put: ({ liveTraffic: { everyMs, forMs } }: { liveTraffic: { everyMs: number; forMs: number } }) =>
        asked.push([node, everyMs, forMs]),
    },
  }));
  const nodes = {
    sessions: () => sessions,
    place: (name: string) => ({ name, site: name.slice(0, 1) }),
    measured: (name: string) => ({ services: [{ service: name.endsWith('1') ? 'web' : 'auth' }] }),
  };
  return { asked, nodes: nodes as unknown as Nodes };
}

t.test('while somebody looks, the nodes in question send their requests each second', async (t) => {
  const { asked, nodes } = nodesOf(['a1', 'a2', 'b1']);
  const clock = { now: 1_000_000 };
  const live = new LiveTraffic(nodes, () => clock.now);
  const take = () => asked.splice(0).map(([node]) => node);
  live.watch({});
  t.strictSame(asked[0], ['a1', 1000, 15_000]);
  t.strictSame(take(), ['a1', 'a2', 'b1']);
  live.watch({});
  t.strictSame(take(), [], 'they were just asked');
  live.watch({ service: 'web' });
  t.strictSame(take(), ['a1', 'b1']);
  live.watch({ site: 'a' });
  t.strictSame(take(), ['a1', 'a2']);
  live.watch({ node: 'a2' });
  t.strictSame(take(), ['a2']);
  clock.now += 5000;
  live.watch({});
  t.strictSame(take(), ['a1', 'a2', 'b1'], 'before their time is over');
  clock.now += 5000;
  live.watch({ until: clock.now - 60_000 });
  t.strictSame(take(), [], 'a past period has no live traffic');
});

t.test('all nodes together send at most 250 samples a second', async (t) => {
  const intervals = [250, 500, 2000, 5000].map((count) => {
    const { asked, nodes } = nodesOf(Array.from({ length: count }, (_, index) => `n${index}`));
    new LiveTraffic(nodes, () => 0).watch({});
    return asked[0]?.[1];
  });
  t.strictSame(intervals, [1000, 2000, 8000, undefined], 'more nodes are not asked');
});
