import t from 'tap';
import type { ServiceTask } from '../../fleet/tasks/rollout-tasks.js';
import type { RunRecord } from '../../fleet/tasks/run-record.js';
import { doubledRuns, missedRuns, obsoleteRuns } from './missed-runs.js';
import { openProblems, taskConditions } from './task-conditions.js';

const minute = 60_000;
const one: ServiceTask = {
  service: 'shop',
  name: 'tick',
  command: ['true'],
  schedule: '* * * * *',
  timeZone: 'UTC',
  nodes: 'one',
  oldVersionWorks: false,
  timeoutMs: minute,
};
const each: ServiceTask = { ...one, nodes: 'each' };
const run = (at: number, node: string, more: Partial<RunRecord> = {}): RunRecord => ({
  ...{
    id: `${at} ${node}`,
    service: 'shop',
    task: 'tick',
    node,
    trigger: 'schedule',
    result: 'succeeded',
    detail: '',
  },
  ...{ startedAt: at * minute + 400, notedAt: at * minute, deadlineAt: 1, durationMs: 10, ...more },
});
const missed = (task: ServiceTask, runs: RunRecord[], until = 3, nodes = ['a', 'b']) =>
  missedRuns(task, { after: 0, until: until * minute, nodes }, runs);
const where = (runs: RunRecord[]) => runs.map(({ startedAt, node }) => `${startedAt / minute}${node}`);

t.test('a time without a punctual run on the schedule is missed', async (t) => {
  const runs = [run(3.5, 'a'), run(2, 'b', { trigger: 'manual' }), run(1, 'a')];
  t.strictSame(where(missed(one, runs)), ['2', '3']);
  t.strictSame(where(missed(each, runs, 1)), ['1b']);
  t.strictSame(missed(one, [], 3, []), [], 'not if the service is stopped everywhere');
  t.match(missed(one, [run(1, 'a', { durationMs: 70_000 })]), [
    { detail: 'still in progress' },
    { detail: 'no node reported' },
  ]);
  t.equal(missed(one, [], 100_000).length, 100);
});

t.test('a run that is reported late replaces the missed one', async (t) => {
  const gaps = missed(one, [], 2);
  t.strictSame(where(obsoleteRuns([...gaps, run(2, 'b')], one, 2, 0)), ['2']);
});

t.test("the newest 200 runs stay, and others don't push out those of rollouts", async (t) => {
  const runs = Array.from({ length: 201 }, (_, index) => run(300 - index, 'a'));
  t.strictSame(obsoleteRuns([...runs, run(1, 'a', { version: 'v1' })], one, 2, 0), runs.slice(200));
  t.strictSame(missed(one, runs, 150), [], 'what was deleted is not missed');
});

t.test('two runs in one minute are doubled', async (t) => {
  const runs = [run(2, 'a'), run(2, 'b', { trigger: 'manual' }), run(1, 'a'), run(1, 'b')];
  t.strictSame([...doubledRuns(runs)], ['1 a', '1 b']);
});

t.test(
  'a bad run is an alert until a later one succeeds, and for five minutes unless a person ran that',
  async (t) => {
    const failed = run(1, 'a', { result: 'failed', detail: 'it exited with 4' });
    const open = (later: RunRecord[], at: number, isOnEach = false) =>
      openProblems([...later, failed], isOnEach, at * minute).length;
    t.strictSame([open([], 999), open([run(2, 'b')], 3), open([run(2, 'b')], 7)], [1, 1, 0]);
    t.equal(open([run(2, 'b', { trigger: 'manual' })], 3), 0);
    t.equal(open([run(2, 'b')], 999, true), 1, 'another node proves nothing for this one');
    t.match(taskConditions([failed, ...missed(one, [], 1)]), [
      { code: 'task-failed', text: 'Task tick of shop failed on a (it exited with 4)' },
      { code: 'task-missed', text: 'Task tick of shop was missed' },
    ]);
  },
);
