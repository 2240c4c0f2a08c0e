import t, { type Test } from 'tap';
import type { AddedRoute, Visit } from './added-route.test.support.js';
import { type Fault, play } from './history.test.support.js';

const seeds = (count: number): number[] => Array.from({ length: count }, (_, seed) => seed + 1);

t.test('gate and watch refuse at most 0.5 % of harmless changes', (t) => {
  const refused = seeds(10_000).filter((seed) => play(seed) !== undefined);
  t.comment(
    `${refused.length} of 10,000 harmless changes refused; seeds: ${refused.slice(0, 10).join(', ')}`,
  );
  t.ok(refused.length <= 50);
  t.end();
});

t.test('at 50 requests a second, these faults are found in nine of ten histories', (t) => {
  const kinds: readonly (readonly [string, readonly number[], (size: number) => Fault, number])[] = [
    ['share that fails', [0.02, 0.03, 0.05, 0.1], (failed) => ({ failed }), 0.05],
    ['share that gets a 404', [0.25, 0.33, 0.5, 1], (refused) => ({ refused }), 1],
    ['share of the rarest route that gets a 404', [0.33, 0.5, 1], (refused) => ({ refused, route: true }), 1],
    ['share that breaks off', [0.03, 0.05, 0.1], (truncated) => ({ truncated }), 0.1],
    ['share that clients give up on', [0.25, 0.5, 1], (abandoned) => ({ abandoned }), 1],
    ['factor of the latency', [1.75, 2, 3, 5], (latency) => ({ latency }), 5],
  ];
  for (const [name, sizes, fault, required] of kinds) {
    // In some histories, all clients have left before the change.
    const found = (size: number): number =>
      seeds(200).filter((seed) => play(seed, fault(size), 50)).length / 2;
    const shares = new Map(sizes.map((size) => [size, found(size)]));
    t.comment(`${name}: ${[...shares].map(([size, share]) => `${size} in ${share} %`).join(', ')}`);
    t.ok((shares.get(required) ?? 0) >= 90, name);
  }
  t.end();
});

const forever = Number.POSITIVE_INFINITY;

/** After the change, a share of the route's requests is like `visit`. */
function turning(perSecond: number, share: number, visit: Visit): AddedRoute {
  return { perSecond, visit: (second, random) => (second >= 0 && random() < share ? visit : {}) };
}

/** The percentage of histories in which a release is refused, beside five other requests a second. */
function refusedWith(t: Test, name: string, added: AddedRoute): number {
  const seconds = seeds(200).flatMap((seed) => play(seed, { added }, 5) ?? []);
  const median = seconds.sort((one, other) => one - other)[seconds.length >> 1];
  t.comment(
    `${name}: refused in ${seconds.length / 2} %${median ? `, half of them within ${median} s` : ''}`,
  );
  return seconds.length / 2;
}

t.test('a route that keeps failing or hanging is found in nine of ten histories', async (t) => {
  const kinds: Readonly<Record<string, AddedRoute>> = {
    'all POSTs are dropped': turning(1, 1, { fails: true }),
    'all POSTs are dropped, one in five seconds': turning(0.2, 1, { fails: true }),
    'a new route fails': { perSecond: 0.5, visit: (second) => (second < 0 ? undefined : { fails: true }) },
    'a tenth hangs for 2 s': turning(3, 0.1, { takes: forever, patience: 2 }),
    'a third hangs for 5 s': turning(1, 0.33, { takes: forever, patience: 5 }),
    'a third hangs for 20 s': turning(1, 0.33, { takes: forever, patience: 20 }),
    'a third hangs until the timeout': turning(1, 0.33, { takes: forever }),
    'all hang for 10 s, one in five seconds': turning(0.2, 1, { takes: forever, patience: 10 }),
  };
  for (const [name, added] of Object.entries(kinds)) t.ok(refusedWith(t, name, added) >= 90, name);
});

t.test('impatient clients, long polls and short stalls undo at most 2 % of releases', async (t) => {
  const kinds: Readonly<Record<string, AddedRoute['visit']>> = {
    'clients of a slow route turn impatient': (second, random) => ({
      takes: 1 + 3 * random(),
      patience: second < 0 ? forever : 1.5,
    }),
    "clients begin to leave a route's rare slow requests": (second, random) =>
      random() < 0.04 ? { takes: 8, patience: second < 0 ? forever : 3 } : {},
    'long polls that clients end': (_, random) => ({ takes: -10 * Math.log(1 - random()), patience: 20 }),
    'long polls that clients begin to leave': (second, random) => ({
      takes: random() < 0.5 ? 0.05 : 25,
      patience: second < 0 ? forever : 1 + 20 * random(),
    }),
    'a few long polls on a new route': (second, random) =>
      second < 0 || random() < 0.95 ? undefined : { takes: forever, patience: 10 },
    'a slow start': (second) => (second >= 0 && second < 4 ? { takes: 3, patience: 2 } : {}),
    'a stall of five seconds': (second) => (second >= 40 && second < 45 ? { takes: 5, patience: 2 } : {}),
  };
  for (const [name, visit] of Object.entries(kinds))
    t.ok(refusedWith(t, name, { perSecond: 2, visit }) <= 2, name);
});
