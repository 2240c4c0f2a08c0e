import t from 'tap';
import { BoundedQueue } from './bounded-queue.js';

t.test('items that arrive together may exceed the limit, and are read in order', async (t) => {
  const queue = new BoundedQueue<number>(3);
  const first = queue.next();
  queue.pushAll([1, 2, 3, 4, 5, 6]);
  queue.end();
  const read = [(await first).value];
  for await (const item of queue) read.push(item);
  t.same(read, [1, 2, 3, 4, 5, 6]);
});

t.test('a reader that is still behind when more items arrive is refused, by the current limit', async (t) => {
  let limit = 2;
  const queue = new BoundedQueue<number>(() => limit);
  queue.pushAll([1, 2, 3]);
  limit = 4;
  queue.push(4);
  t.same(await queue.next(), { done: false, value: 1 });
  for (const item of [5, 6]) queue.push(item);
  await t.rejects(queue.next(), { code: 'resource_exhausted' });
});
