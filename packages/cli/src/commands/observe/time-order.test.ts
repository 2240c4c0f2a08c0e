import type { LogLine } from '@shoal/common';
import { test } from 'tap';
import { TimeOrder } from './time-order.js';

const line = (at: number): LogLine => ({
  ...{ node: 'a', service: 'web', source: 'access' },
  ...{ at, line: '', fields: {}, cursor: String(at) },
});

test('batches of several nodes come out in order of time, and no line waits too long', async (t) => {
  const order = new TimeOrder(1000);
  const take = (now: number): number[] => order.take(now).map(({ at }) => at);
  for (const at of [10, 30]) order.add(line(at), 0);
  for (const at of [20, 40]) order.add(line(at), 900);
  t.strictSame(take(999), []);
  t.strictSame(take(1000), [10, 20, 30]);
  order.add(line(5), 1100);
  order.add(line(50), 1100);
  t.strictSame(take(1900), [5, 40], 'a late line is still shown');
  t.strictSame(take(Number.POSITIVE_INFINITY), [50]);
});
