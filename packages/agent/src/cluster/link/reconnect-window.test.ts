import { ShoalError } from '@shoal/common';
import t from 'tap';
import { ReconnectWindow } from './reconnect-window.js';

const failed = { error: new ShoalError('unavailable', 'refused'), retryAfterMs: 0, welcomed: false };
const lost = { ...failed, welcomed: true };
const stopped = { ...lost, error: new ShoalError('controller-stopping', 'The controller is stopping') };

t.test('an agent tries once in each window, but at once if only its own link may be lost', async (t) => {
  const window = new ReconnectWindow(() => 0.25);
  const waits = (...ends: (typeof failed)[]) => ends.map((end) => window.next(end, 1000));
  t.strictSame(waits(stopped, failed, failed), [1000, 1000, 1000], 'without a window');
  window.open(20_000);
  t.strictSame(waits(stopped, failed, failed), [6000, 20_000, 20_000]);
  window.open(20_000);
  t.strictSame(waits(lost, failed, failed), [1000, 6000, 20_000]);
  t.strictSame(waits({ ...failed, retryAfterMs: 900 }), [1000], 'the controller has named a time');
});
