import t from 'tap';
import { allowance } from './allowance.js';

const admitted = (limit: number, demands: readonly number[]): number[] =>
  demands.map((own, node) => Math.min(own, allowance(limit, demands.toSpliced(node, 1))));

t.test('nodes admit all demand up to the limit together, however it is spread', async (t) => {
  let seed = 107;
  const random = (): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  };
  const misses = Array.from({ length: 2000 }, () =>
    Array.from({ length: 1 + random() * 30 }, () => random() ** 6 * 200),
  ).filter((demands) => {
    const sum = (rates: readonly number[]) => rates.reduce((all, one) => all + one, 0);
    return Math.abs(sum(admitted(100, demands)) - Math.min(100, sum(demands))) > 1e-6;
  });
  t.same(misses, []);
});

t.test('a flood at other nodes leaves a node its equal share', async (t) => {
  t.equal(allowance(90, [1e9, 1e9]), 30);
  t.equal(allowance(90, []), 90);
});
