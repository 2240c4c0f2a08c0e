import type { OperationInput } from '@shoal/common';
import t from 'tap';
import { withCurrentRates } from './current-rates.js';
import { answerTraffic, resolveTrafficQuery } from './traffic-query.js';

const hourMs = 3_600_000;
const now = 1000 * hourMs + 425_000;

/** `rateOf`: each service's requests a second, by how many seconds ago. Returns the current rates by name. */
async function ratesOf(
  input: OperationInput<'traffic.query'>,
  rateOf: Readonly<Record<string, (ago: number) => number>>,
): Promise<Record<string, number | undefined>> {
  const { groups } = await withCurrentRates(input, (query) =>
    answerTraffic(resolveTrafficQuery(query, undefined, now), 10_000, now, async (found, steps) => {
      for (const [name, rate] of Object.entries(rateOf)) {
        for (let at = Math.max(steps.since, now - 120_000); at < now; at += 1000) {
          const requests = rate((now - at) / 1000);
          if (requests > 0) found.add(at, name, { requests, errors: 0, refused: 0, latencies: '' });
        }
      }
    }),
  );
  return Object.fromEntries(groups.map(({ name, currentPerSecond }) => [name, currentPerSecond]));
}

const burst = (ago: number): number => (ago <= 20 ? 5000 : 0);
const ended = (ago: number): number => (ago > 20 ? 300 : 0);

t.test('the current rate is the same for every period', async (t) => {
  for (const input of [{}, { since: now - 60_000 }, { since: now - 24 * hourMs }, { points: 1 }])
    t.strictSame(await ratesOf(input, { burst, ended }), { burst: 5000, ended: 0 });
});

t.test('groups beyond the limit are added up', async (t) => {
  const services = { burst, ended, a: () => 1, b: () => 2, c: () => 3 };
  const { burst: first, ...others } = await ratesOf({ since: now - hourMs, limit: 2 }, services);
  t.strictSame([first, others['other']], [5000, 6]);
});

t.test('the current rate is unknown for a past period, and beside too many busier groups', async (t) => {
  t.strictSame(await ratesOf({ until: now - 1000 }, { burst }), { burst: undefined });
  const many = Object.fromEntries(Array.from({ length: 250 }, (_, index) => [`s${index}`, () => 2]));
  const rates = await ratesOf({ since: now - hourMs }, { ...many, quiet: (ago) => ended(ago) + 1 });
  t.strictSame(Object.entries(rates)[0], ['quiet', undefined]);
});
