import t from 'tap';
import { emptySegment, type Segment } from '../segment.js';
import { planDeletions, planMerges } from './fair-shares.js';

function segments(count: number, sizes: Record<string, number>): Segment[] {
  return Array.from({ length: count }, (_, index) => ({
    ...emptySegment(index + 1),
    bytes: Object.values(sizes).reduce((sum, bytes) => sum + bytes),
    records: 1,
    firstReceived: index,
    received: index,
    sources: Object.fromEntries(Object.entries(sizes).map(([key, bytes]) => [key, [bytes, 1, 0]])),
  }));
}

t.test('small sources keep everything, and large ones share the rest equally', async (t) => {
  const plan = planDeletions([...segments(100, { a: 100, c: 1 }), ...segments(100, { b: 20 })], [], 10_000);
  const kept = (key: string): number => 100 - plan.filter(([, keys]) => keys.includes(key)).length;
  t.same(['a', 'b', 'c'].map(kept), [10, 50, 100]);
});

t.test('sources of similar size leave a pack together', async (t) => {
  t.match(planDeletions(segments(100, { a: 100, b: 95, c: 50 }), [], 1), {
    length: 1,
    0: [{ number: 1 }, { length: 2, 0: 'a', 1: 'b' }],
  });
});

t.test('the logs of earlier versions count as one source', async (t) => {
  const old = segments(3, { a: 100 }).map(({ sources: _, ...segment }) => segment);
  t.same(planDeletions([...segments(3, { a: 10 }), ...old], [], 1), [[old[0], ['']]]);
});

t.test('thinned packs are merged within a size and a time', async (t) => {
  const thinned = segments(10, { a: 10 }).map((segment) => ({
    ...segment,
    thinned: { from: segment.number },
  }));
  const sizes = (all: Segment[], bytes: number, ms: number): number[] =>
    planMerges(all, { bytes, ms }).map(({ length }) => length);
  t.same(
    [sizes(thinned, 100, 100), sizes(thinned, 40, 100), sizes(thinned, 100, 2)],
    [[10], [4, 4], [3, 3, 3]],
  );
  t.same(
    sizes(
      thinned.map((one, index) => (index === 5 ? emptySegment(6) : one)),
      100,
      100,
    ),
    [],
    'only neighbors',
  );
});
