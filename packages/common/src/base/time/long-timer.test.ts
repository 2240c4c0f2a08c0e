import t from 'tap';
import { LongTimer } from './long-timer.js';

const day = 86_400_000;

t.test('a timer waits as long as it should, also for more than 24.8 days', async (t) => {
  let now = 0;
  let due: { readonly at: number; readonly call: () => void } | undefined;
  t.intercept(globalThis, 'setTimeout', {
    value: (call: () => void, ms: number) => {
      // As Node.js does with what it can't count.
      due = { at: now + (ms > 2 ** 31 - 1 ? 1 : ms), call };
    },
  });
  for (const days of [0, 1, 24, 25, 30, 365]) {
    now = 0;
    let calledAt: number | undefined;
    new LongTimer(() => {
      calledAt = now;
    }, days * day);
    while (due !== undefined) {
      const { at, call } = due;
      due = undefined;
      now = at;
      call();
    }
    t.equal(calledAt, days * day, `${days} days`);
  }
});

t.test('a timer that was cleared does not call', async (t) => {
  let isCalled = false;
  const timer = new LongTimer(() => {
    isCalled = true;
  }, 1);
  timer.clear();
  await new Promise((resolve) => setTimeout(resolve, 5));
  t.notOk(isCalled);
});
