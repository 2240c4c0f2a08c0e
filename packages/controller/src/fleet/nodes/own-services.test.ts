import t from 'tap';
import { ownReport } from './own-services.js';
import type { MeasuredState } from './report.js';

t.test('an offer that an agent rejects fails only the rollouts that it would have begun', async (t) => {
  const failure = { service: '', step: 'lease', message: 'no lease' };
  const measured = {
    services: [],
    draining: [],
    attempt: 7,
    failed: { hash: 'whole', revision: 5, attempt: 7, failure },
    changes: [
      { service: 'done', runningHash: 'new', state: 'idle', failed: null },
      { service: 'busy', runningHash: 'old', state: 'gating', failed: null },
      { service: 'next', runningHash: 'old', state: 'idle', failed: null },
    ],
  } as unknown as MeasuredState;
  const failedOf = (service: string, attempt: number) => {
    const desired = { hash: `[${service}:new]`, services: [] };
    const request = { services: [service], attempt, desired, known: [desired] };
    return ownReport({ measured, lastEvent: undefined, isOutstanding: false }, request).measured?.failed;
  };
  t.equal(failedOf('done', 5), null);
  t.equal(failedOf('busy', 6), null);
  t.match(failedOf('next', 7), { hash: '[next:new]', failure });
  t.equal(failedOf('next', 8), null, 'a later request is still open');
});
