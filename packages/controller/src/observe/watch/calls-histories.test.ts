import t from 'tap';
import { type History, playRelease, type Result, randomHistory } from './caller-history.test.support.js';

async function playAll(count: number, change: (history: History) => History): Promise<Result[]> {
  const results: Result[] = [];
  for (let seed = 1; seed <= count; seed += 1)
    results.push(await playRelease(change(randomHistory(seed)), seed));
  return results;
}

const count = 2000;

t.test('while neighbors change and fail, callers refuse at most 0.5 % of harmless releases', async (t) => {
  const results = await playAll(count, (history) => history);
  const refused = results.flatMap(({ refusal }, index) => (refusal ? index + 1 : []));
  const delayed = results.filter(({ refusal, delay }) => !refusal && delay > 0);
  const warned = results.filter(({ warning }) => warning !== undefined);
  t.comment(
    `${refused.length} of ${count} harmless releases refused; seeds: ${refused.slice(0, 20).join(', ')}`,
  );
  t.comment(
    `${warned.length} got a warning; ${delayed.length} waited, ${delayed.reduce((sum, { delay }) => sum + delay, 0)} s in all`,
  );
  t.ok(refused.length <= 0.005 * count);
});

t.test(
  'at 20 requests a second, a release that breaks a calm caller is refused in nine of ten histories',
  async (t) => {
    const kinds: Readonly<Record<string, History['harm'] & object>> = {
      'each new answer fails its request': { kind: 'failed', share: 1 },
      'a fifth does': { kind: 'failed', share: 0.2 },
      'each hangs it': { kind: 'hung', share: 1 },
      'each gets it refused': { kind: 'refused', share: 1 },
      'each crashes the caller': { kind: 'crash', share: 1 },
    };
    for (const [name, harm] of Object.entries(kinds)) {
      const calm = await playAll(100, (one) => ({
        ...one,
        harm,
        rate: 20,
        usualErrors: Math.min(one.usualErrors, 0.005),
        disturbances: [],
      }));
      const any = await playAll(100, (one) => ({ ...one, harm }));
      const seconds = calm.flatMap(({ refusal }) => refusal?.at ?? []).sort((one, other) => one - other);
      const [refused, warned] = [
        any.filter(({ refusal }) => refusal),
        any.filter(({ refusal, warning }) => !refusal && warning),
      ];
      t.comment(
        `${name}: refused in ${seconds.length} %, half of them within ${seconds[seconds.length >> 1]} s. ` +
          `At any rate and with disturbances: in ${refused.length} %, and ${warned.length} % only warn`,
      );
      t.ok(seconds.length >= 90, name);
    }
  },
);
