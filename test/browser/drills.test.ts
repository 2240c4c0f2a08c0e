import { coded, type DrillResultView, type RolloutView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { test } from 'tap';
import type { Answers } from './fake-controller.js';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { button } from './story.js';
import { table, visit } from './visit.js';

const options = { skip: needs('chromium') };
const cluster = madeUpCluster('none');

test('the backups show their last drills, and a drill can be started', options, async (t) => {
  const restored: DrillResultView = {
    ...{ outcome: 'restored', text: '', at: Date.now() - 6 * 3_600_000, backupAt: null, seconds: 94 },
    applications: [{ service: 'shop', outcome: 'passed', text: 'served 12 requests' }],
  };
  const failed: DrillResultView = {
    ...restored,
    outcome: 'failed',
    text: 'The backup was cut off',
    applications: [],
  };
  const drills = [
    { service: null, state: 'idle', last: failed, verdict: failed },
    { service: 'db', state: 'idle', last: restored, verdict: restored },
  ] as const;
  let started = 0;
  const answers: Answers = {
    ...cluster,
    'status.get': (input) => ({
      ...(cluster['status.get'] as NonNullable<Answers['status.get']>)(input),
      drills,
    }),
    'backup.list': () => ({ destination: '/var/backups/shoal', backups: [] }),
    'backup.drill': () => ({ drills: drills.slice(0, ++started) }),
  };
  const { page, problems } = await visit(t, answers, '/backups');
  t.match(
    await table(page, 'All data').textContent(),
    /Controller.*failing.*drill failed 6 h ago.*cut off.*db.*restored 6 h ago, in 94 s.*shop served 12 requests/,
  );
  await checkLooks(t, page, 'drills');
  await button(page, 'Run a drill of db').click();
  await until('the request', () => started === 1);
  t.same(problems, []);
});

test('a migration that broke the old release in its trial can be accepted', options, async (t) => {
  const detail =
    'the task migrate broke the old release in its trial on a copy of the data: GET / was answered with 500';
  const failure = {
    service: 'shop',
    step: 'task.migrate',
    output: '',
    undone: true,
    ...coded('trial-broke-old', { detail }),
  };
  const times = { startedAt: Date.now() - 60_000, endedAt: Date.now() };
  let rollout: RolloutView = {
    ...{ revision: 12, from: 11, status: 'failed', strategy: 'one-by-one', batches: 1, ...times },
    ...{
      promoteAt: null,
      deadlineAt: null,
      undone: true,
      request: null,
      possible: ['retry'],
      notice: null,
      message: '',
    },
    nodes: [{ node: 'web-1', status: 'failed', batch: 1, previous: 11, ...times, failure }],
  };
  const answers: Answers = {
    ...cluster,
    'rollout.get': () => ({ ...rollout, events: [] }),
    'rollout.retry': () => {
      rollout = { ...rollout, status: 'running', possible: [], nodes: [] };
      return rollout;
    },
  };
  const { page } = await visit(t, answers, '/rollouts/12');
  await button(page, /^Migrate anyway/).click();
  await checkLooks(t, page, 'migrate-anyway');
  await page.getByRole('dialog').getByRole('button', { name: 'Migrate anyway' }).click();
  await button(page, /^Migrate anyway/)
    .first()
    .waitFor({ state: 'detached' });
  t.equal(rollout.status, 'running');
});
