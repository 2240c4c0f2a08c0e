import { t } from 'tap';
import { type LeadershipGuard, unconfirmedError } from '../../base/roster/leadership.js';
import { PauseReasons } from '../nodes/pause-reasons.js';
import { pauseOnLapse } from './pause-on-lapse.js';

t.test("a lapse that ends while the leader stops doesn't start the gossip again", async (t) => {
  const listeners = new Set<Parameters<LeadershipGuard['onChange']>[0]>();
  const onChange: LeadershipGuard['onChange'] = (listener) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  };
  const suspended: boolean[] = [];
  const membership = { suspend: (isSuspended: boolean) => void suspended.push(isSuspended) };
  const stop = pauseOnLapse(
    { isHeld: () => true, onChange },
    { holds: new PauseReasons(), membership, takeover: { role: 'active' } },
  );
  for (const listener of listeners) listener(unconfirmedError());
  stop();
  for (const listener of listeners) listener(undefined);
  t.same(suspended, [true]);
  for (const listener of listeners) listener(unconfirmedError());
  t.same(suspended, [true, true], 'a new lapse still suspends it');
});
