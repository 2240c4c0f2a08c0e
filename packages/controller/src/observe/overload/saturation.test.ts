import t from 'tap';
import { nextSaturation, unsaturated } from './saturation.js';

/** The seconds at which the state changes within three hours. */
function changes(loadAt: (second: number, isSaturated: boolean) => number, links = 1000): number[] {
  const found: number[] = [];
  let state = unsaturated;
  for (let second = 0; second < 3 * 3600; second += 10) {
    const { isSaturated } = state;
    state = nextSaturation(state, { load: loadAt(second, isSaturated), links, now: second * 1000 });
    if (state.isSaturated !== isSaturated) found.push(second);
  }
  return found;
}

t.test('saturation ends after two calm minutes, also after a much later peak', async (t) => {
  t.strictSame(
    changes((second) => (second % 7200 <= 60 ? 1 : 0.2)),
    [0, 180, 7200, 7380],
  );
});

t.test('a load around either limit changes the state at most once', async (t) => {
  t.strictSame(
    changes((second) => (second % 20 === 0 ? 0.9 : 0.8)),
    [0],
  );
  t.strictSame(
    changes((second) => (second % 20 === 0 ? 0.6 : 0.4)),
    [],
  );
});

t.test('if the samples themselves saturate it, the usual interval is tried ever less often', async (t) => {
  const ends = changes((_, isSaturated) => (isSaturated ? 0.4 : 1)).filter((_, index) => index % 2 === 1);
  t.strictSame(ends, [120, 370, 860, 1830, 3760, 7370]);
});

t.test('a small cluster keeps its samples', async (t) => {
  t.strictSame(
    changes(() => 1, 99),
    [],
  );
});
