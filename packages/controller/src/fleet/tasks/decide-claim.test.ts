import t from 'tap';
import { decideClaim } from './decide-claim.js';
import type { RunRecord } from './run-record.js';

const run = (result: RunRecord['result'], more: Partial<RunRecord> = {}): RunRecord => ({
  ...{ id: 'a', service: 'shop', task: 'migrate', node: 'web1', trigger: 'rollout', version: 'v2', result },
  ...{ startedAt: 100, notedAt: 100, deadlineAt: 500, durationMs: null, detail: 'it exited with 1', ...more },
});
const decide = (runs: RunRecord[], more: object = {}) =>
  decideClaim({ id: 'b', version: 'v2', since: 50, now: 200, ...more }, runs);

t.test('one node runs a task, and the others wait for it', async (t) => {
  t.match(decide([]), { verdict: 'run' });
  t.match(decide([run('running')]), { verdict: 'wait', text: 'migrate is running on web1' });
  t.match(decide([run('running', { version: 'v1' })]), { verdict: 'wait' });
  t.match(decide([run('running')], { id: 'a' }), { verdict: 'run' }, 'a lost answer is repeated');
});

t.test('it succeeds once for each version', async (t) => {
  t.match(decide([run('succeeded')]), { verdict: 'done', isOutdated: false });
  t.match(decide([run('succeeded', { version: 'v1' })]), { verdict: 'run' });
  const later = run('succeeded', { version: 'v3', startedAt: 10, notedAt: 150 });
  t.match(decide([run('succeeded'), later]), { verdict: 'done', isOutdated: true });
});

t.test('a failure is only repeated by a later attempt', async (t) => {
  t.match(decide([run('failed')]), {
    verdict: 'refused',
    text: 'failed on web1: it exited with 1',
    failedRun: 'a',
  });
  t.match(decide([run('failed')], { since: 101 }), { verdict: 'run' });
});

t.test('an unknown result holds up every version until a person sets it', async (t) => {
  const refused = { verdict: 'refused', text: 'shoal task resolve shop a' };
  t.match(decide([run('unknown')], { since: 150, version: 'v3' }), refused);
  t.match(decide([run('unknown')], { id: 'a' }), refused);
  t.match(decide([run('running')], { now: 501 }), refused);
});
