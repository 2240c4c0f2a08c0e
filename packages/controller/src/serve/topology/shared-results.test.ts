import t from 'tap';
import { SharedResults } from './shared-results.js';

t.test('a result is shared for a time in proportion to its cost', async (t) => {
  let now = 0;
  const results = new SharedResults<number>(() => now);
  const get = (key: string, costMs: number) =>
    results.get(key, async () => {
      now += costMs;
      return now;
    });
  t.same([await get('a', 1), await get('a', 100), await get('a', 1), await get('b', 1)], [1, 101, 101, 102]);
  now = 1101;
  t.equal(await get('a', 1), 1102);
});
