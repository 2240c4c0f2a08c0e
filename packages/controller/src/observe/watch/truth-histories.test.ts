import t from 'tap';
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
