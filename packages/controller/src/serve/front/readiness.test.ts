import t from 'tap';
import type { FrontDeps } from './follower.js';
import { createReadiness } from './readiness.js';
import { leaderWaitMs, Router } from './router.js';

t.test('a controller without a leader stays ready only for the time of an election', async (t) => {
  let [isLeading, elapsed] = [false, 0];
  const front = { router: new Router(undefined), shared: {} } as FrontDeps;
  const check = createReadiness(
    front,
    () => isLeading,
    () => elapsed,
  );
  await t.rejects(check(), { code: 'unavailable' }, 'it never had one');
  isLeading = true;
  t.same(await check(), { status: 'leader' });
  [isLeading, elapsed] = [false, leaderWaitMs - 1];
  t.same(await check(), { status: 'waiting' });
  elapsed += 1;
  await t.rejects(check(), { code: 'unavailable' });
});
