import t from 'tap';
import type { KeptImage } from '../model/state.js';
import { planCleanup, withFetched } from './kept-images.js';

const day = 86_400_000;
const web = (image: string) => [{ name: 'web', image }];
const after = (...images: string[]) =>
  images.reduce<readonly KeptImage[]>(
    (kept, image, at) => planCleanup(withFetched(kept, 'web', image, at), web(image), at).kept,
    [],
  );

t.test('a service keeps its image and the one before; older ones stay for a day', async (t) => {
  const kept = after('a', 'b', 'c');
  t.same(planCleanup(kept, web('c'), day), { kept, remove: [], nextAt: day + 1 });
  t.same(planCleanup(kept, web('c'), 900 * day), { kept, remove: ['a'], nextAt: undefined });
  t.same(planCleanup(after('a', 'b', 'c', 'a'), web('a'), 900 * day).remove, ['b']);
});

t.test("an image that failed doesn't replace the one for an undo", async (t) => {
  t.same(planCleanup(withFetched(after('a', 'b'), 'web', 'bad', 5), web('b'), day + 5).remove, ['bad']);
  t.same(planCleanup(withFetched(after('a', 'b'), 'web', 'a', 5), web('b'), day + 5).remove, []);
});

t.test("a removed service's image stays for a day, or while another service needs it", async (t) => {
  const removed = planCleanup(after('a', 'b'), [], 5 * day);
  t.same([removed.remove, removed.nextAt], [['a'], 6 * day]);
  t.same(planCleanup(removed.kept, [{ name: 'web' }], 6 * day).remove, ['a', 'b']);
  t.same(planCleanup(removed.kept, [{ name: 'api', image: 'b' }], 6 * day).remove, ['a']);
});

t.test('a clock that was set back delays the removal by a day at most', async (t) => {
  t.equal(planCleanup(withFetched([], 'web', 'a', 900 * day), [], day).nextAt, 2 * day);
});
