import t from 'tap';
import { SampleInterval } from './sample-pace.js';

t.test(
  'a longer interval begins after the sample that announces it, at different times on each node',
  async (t) => {
    for (const [random, firstMs] of [
      [0, 30_000],
      [0.5, 20_000],
      [0.99, 10_000],
    ] as const) {
      const interval = new SampleInterval(10_000, () => random);
      interval.minMs = 30_000;
      t.equal(interval.ms, 10_000);
      t.strictSame([interval.advance(), interval.ms], [{ 'agent.sample_interval_s': 30 }, firstMs]);
      t.strictSame([interval.advance(), interval.ms], [{ 'agent.sample_interval_s': 30 }, 30_000]);
      interval.minMs = 0;
      t.strictSame([interval.advance(), interval.ms], [{}, 10_000]);
    }
  },
);

t.test('a configured interval is never shortened', async (t) => {
  const interval = new SampleInterval(60_000);
  interval.minMs = 30_000;
  t.strictSame([interval.advance(), interval.ms], [{}, 60_000]);
});
