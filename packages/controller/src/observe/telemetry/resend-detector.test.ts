import t from 'tap';
import { sample } from './fixtures.test.support.js';
import { ResendDetector } from './resend-detector.js';

t.test('samples of an older agent count as resent if they are from before the stream', async (t) => {
  const stream = new ResendDetector();
  const send = (sentAtMs: number, ...samples: ReturnType<typeof sample>[]) =>
    stream.of({ firstNew: 0, sentAtMs, samples });
  t.equal(send(1000, sample(7, 800, {})), Number.POSITIVE_INFINITY);
  t.equal(send(1200, sample(8, 900, {}), sample(9, 1100, {})), 9);
  t.equal(send(500, sample(10, 400, {})), 10, 'its clock was set back');
});
