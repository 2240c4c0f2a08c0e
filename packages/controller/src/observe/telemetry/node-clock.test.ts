import t from 'tap';
import { NodeClock } from './node-clock.js';

const now = 1_800_000_000_000;

function batch(sentAtMs: number) {
  const traffic = [{ service: 'web', atMs: sentAtMs - 10_000, counts: [] }];
  return { sentAtMs, samples: [{ sequence: 1, atMs: sentAtMs - 5000, values: {}, traffic }] };
}

t.test("the times of a node whose clock is wrong are corrected by the controller's clock", async (t) => {
  for (const aheadMs of [60_000, -60_000]) {
    const [sample] = new NodeClock().correct(batch(now + aheadMs), now);
    t.match(sample, { atMs: now - 5000, traffic: [{ atMs: now - 10_000 }] });
  }
});

t.test('small differences are left alone, so that times stay in order', async (t) => {
  const clock = new NodeClock();
  const small = batch(now - 1500);
  t.equal(clock.correct(small, now), small.samples);
  clock.correct(batch(now + 60_000), now);
  const [next] = clock.correct(batch(now + 61_000), now);
  t.equal(next?.atMs, now - 4000, 'the correction stays the same');
  const right = batch(now);
  t.equal(clock.correct(right, now), right.samples, 'the clock was set');
});

t.test('samples of an agent that sends no time stay as they are', async (t) => {
  const old = { ...batch(now + 60_000), sentAtMs: 0 };
  t.equal(new NodeClock().correct(old, now), old.samples);
});
