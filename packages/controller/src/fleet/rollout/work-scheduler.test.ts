import t from 'tap';
import { WorkScheduler } from './work-scheduler.js';

const later = (): Promise<void> =>
  new Promise((resolve) => {
    setImmediate(resolve);
  });

t.test('simultaneous requests for a turn share the next one', async (t) => {
  let turns = 0;
  let end: () => void = () => undefined;
  const scheduler = new WorkScheduler(
    () => {
      turns += 1;
      return new Promise((resolve) => {
        end = () => resolve(0);
      });
    },
    () => 0,
  );
  t.teardown(() => scheduler.stop());
  for (let call = 0; call < 1000; call += 1) scheduler.now();
  await later();
  t.equal(turns, 1);
  for (let call = 0; call < 1000; call += 1) scheduler.now();
  await later();
  t.equal(turns, 1, 'one turn at a time');
  end();
  await later();
  t.equal(turns, 2);
  end();
  await later();
  t.equal(turns, 2);
  scheduler.stop();
  scheduler.now();
  await later();
  t.equal(turns, 2, 'none after the stop');
});

t.test("a long observation is followed by a pause of 15 times its length, a short one isn't", async (t) => {
  let at = 0;
  let lookedMs = 14;
  const begun: number[] = [];
  let finish: () => void = () => undefined;
  const scheduler = new WorkScheduler(
    async () => {
      begun.push(performance.now());
      at += 500;
      finish();
      return lookedMs;
    },
    () => at,
  );
  t.teardown(() => scheduler.stop());
  scheduler.now();
  await later();
  lookedMs = 1;
  const second = new Promise<void>((resolve) => {
    finish = resolve;
  });
  scheduler.now();
  await later();
  t.equal(begun.length, 1, 'it pauses');
  await second;
  await later();
  t.ok((begun[1] ?? 0) - (begun[0] ?? 0) >= 190);
  at += 1000;
  for (let call = 0; call < 2; call += 1) {
    scheduler.now();
    await later();
  }
  t.equal(begun.length, 4);
});
