import t from 'tap';
import type { MeasuredState } from '../fleet/nodes/report.js';
import { type ExpectedNodeState, reportsAhead } from './reports-ahead.js';

const stored: MeasuredState = {
  runningHash: 'one',
  runningRevision: 1,
  attempt: 1,
  failed: null,
  state: 'idle',
  convergingHash: '',
  services: [],
  draining: [],
  drifts: [],
  lease: null,
  gossipKeys: { primary: 'k1', held: ['k1'] },
};
const changed = { ...stored, runningHash: 'two', runningRevision: 2, attempt: 2 };

function expected(revision: number, attempt: number): ExpectedNodeState {
  return {
    latest: 2,
    lastSuccess: 1,
    target: {
      node: 'a',
      attempt,
      restAttempt: 1,
      services: { web: { revision, good: 1, before: 1, rollout: 2, attempt, undo: revision === 1 } },
    },
    stored,
    hash: 'two',
    gossipKeys: ['k2'],
  };
}

t.test("reports that the controller's data explains aren't ahead", async (t) => {
  t.notOk(reportsAhead(changed, expected(2, 2)), 'a crash before the report was stored');
  t.notOk(reportsAhead(changed, expected(1, 3)), 'the same during a rollback');
  t.notOk(reportsAhead(stored, expected(1, 1)), 'a missed key rotation, and a hash from an earlier version');
});

t.test('other reports are ahead', async (t) => {
  t.ok(reportsAhead(changed, expected(1, 1)), 'the rollout reached the node after the backup');
  t.ok(
    reportsAhead({ ...stored, gossipKeys: { primary: 'k3', held: ['k3'] } }, expected(1, 1)),
    'a newer key',
  );
});
