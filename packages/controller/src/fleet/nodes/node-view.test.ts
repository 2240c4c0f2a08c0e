import t from 'tap';
import type { KnownNode } from './node-view.js';
import { nodeView } from './node-view.js';
import type { MeasuredState } from './report.js';

const failure = { service: 'web', step: 'health', message: 'it did not stay up', output: '', undone: true };

/** A node that runs the content `good` since revision 1, and failed at revision 3. */
function failedAtThree(desired: KnownNode['desired']): KnownNode {
  return {
    record: { name: 'a', site: 's', enrolledAt: 1, agentVersion: '1', certificates: [] },
    facts: null,
    drainAsked: [],
    connected: true,
    lastSeenAt: 1,
    now: 1,
    member: 'alive',
    measured: {
      runningHash: 'good',
      runningRevision: 1,
      failed: { hash: 'bad', revision: 3, failure },
      state: 'idle',
      convergingHash: '',
      services: [],
      gossipKeys: null,
      draining: [],
      drifts: [],
      lease: null,
    },
    desired,
  };
}

t.test(
  'a failure is no longer current once a later revision runs, even one with known content',
  async (t) => {
    t.match(nodeView(failedAtThree({ hash: 'good', revision: 1 })), {
      status: 'failed',
      failed: { revision: 3 },
      running: { revision: 1 },
    });
    t.match(nodeView(failedAtThree({ hash: 'good', revision: 4 })), {
      status: 'ok',
      running: { revision: 4 },
      failed: null,
    });
  },
);

t.test('a change that was rejected before it started does not affect the status', async (t) => {
  const known = failedAtThree({ hash: 'good', revision: 1 });
  const measured: MeasuredState = {
    runningHash: 'good',
    runningRevision: 1,
    failed: { hash: 'bad', revision: 3, failure: { ...failure, untouched: true } },
    state: 'failed',
    convergingHash: '',
    services: [],
    gossipKeys: null,
    draining: [],
    drifts: [],
    lease: null,
  };
  const rejected: KnownNode = { ...known, measured };
  t.match(nodeView(rejected), { status: 'ok', failed: { revision: 3 } });
  t.equal(nodeView({ ...rejected, desired: { hash: 'bad', revision: 3 } }).status, 'behind');
  const empty = { ...measured, runningHash: '' };
  t.equal(nodeView({ ...rejected, measured: empty }).status, 'failed', 'it runs nothing');
});

t.test("an offline node's lease counts as expired once it has ended", async (t) => {
  const node = failedAtThree(null);
  const measured = {
    ...node.measured,
    lease: { tier: 'premium', state: 'active', expiresAt: 100 },
  } as MeasuredState;
  const state = (connected: boolean, now: number) =>
    nodeView({ ...node, measured, connected, now }).lease?.state;
  t.same([state(false, 99), state(false, 100), state(true, 100)], ['active', 'expired', 'active']);
});
