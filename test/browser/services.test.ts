import type { ReportView, ServiceView, TaskRunView, TaskView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
import type { Answers } from './fake-controller.js';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { madeUpMetrics } from './made-up-metrics.js';
import { goTo, heading } from './story.js';
import { region, table, visit } from './visit.js';

const options = { skip: needs('chromium') };

test('a service has its nodes, backends, clients, routes and metrics', options, async (t) => {
  const { page, problems } = await visit(t, { ...madeUpCluster('backend'), ...madeUpMetrics('auth') });
  await goTo(page, 'Services');
  await checkLooks(t, page, 'services');
  await table(page, /^Services/)
    .getByRole('link', { name: 'shop', exact: true })
    .first()
    .click();
  await heading(page, /^shop failing/).waitFor();
  const members = table(page, 'Nodes of shop').getByRole('row');
  await members.nth(1).getByText('other nodes can’t reach the host.').waitFor();
  t.match(await members.nth(2).textContent(), /gw-3/, 'then the one with errors');
  t.match(await members.nth(4).textContent(), /gw-2/, 'natural order');
  const balancers = table(page, 'Load balancers’ view of shop');
  await balancers.getByRole('row', { name: /^down gw-10 10\.0\.0\.10:8080 edge/ }).waitFor();
  await table(page, 'Traffic by client').getByText('192.0.2.0/24').waitFor();
  await table(page, 'Traffic by route').getByText('/orders/{id}').waitFor();
  t.equal(await region(page, 'Metrics').count(), 0, 'it reports none');
  t.equal(await region(page, 'Containers').count(), 0);
  await checkLooks(t, page, 'service');
  await region(page, 'Map').getByRole('link', { name: 'edge', exact: true }).click();
  await table(page, 'Backends of edge').waitFor();
  await checkLooks(t, page, 'service-balancer');
  await goTo(page, 'Services');
  await page.getByRole('link', { name: 'auth' }).click();
  await page.getByText('This service reports no requests').waitFor();
  const metrics = region(page, 'Metrics');
  await metrics.getByRole('figure', { name: /^auth_logins_total.* [\d.]+\/s/ }).waitFor();
  await metrics.getByText('Showing 6 of 7 metrics').waitFor();
  const containers = region(page, 'Containers');
  await containers.getByRole('figure', { name: /^Memory \(limit 512 MB\).* \d+ MB/ }).waitFor();
  await containers.getByRole('figure', { name: /^Out-of-memory kills.* 2/ }).waitFor();
  await checkLooks(t, page, 'service-without-log');
  await metrics.getByRole('searchbox').fill('Workers');
  await metrics.getByRole('figure', { name: /^auth_workers/ }).waitFor();
  t.equal(await metrics.getByRole('figure').count(), 1);
  t.same(problems, []);
});

test("a service's reports are shown, with problems and missing nodes", options, async (t) => {
  const cluster = madeUpCluster('backend');
  const reports = [
    { name: 'replication', description: 'Lag of each pair of servers' },
    { name: 'differences', description: 'Entries that differ between servers' },
  ];
  const lag = (node: string, provider: string, lagSeconds: number, problem: string | null) => ({
    node,
    values: { provider, lagSeconds, isConnected: problem === null, problem },
  });
  const view: ReportView = {
    service: 'auth',
    name: 'replication',
    description: 'Lag of each pair of servers',
    from: 'each',
    columns: ['provider', 'lagSeconds', 'isConnected', 'problem'],
    rows: [
      lag('auth-1', 'auth-2', 0.2, null),
      lag('auth-2', 'auth-1', 94, 'receives no <b>changes</b> from auth-1'),
    ],
    failures: [{ node: 'auth-3', reason: 'Node "auth-3" is not connected' }],
    omittedRows: 0,
    omittedNodes: 0,
  };
  const answers: Answers = {
    ...cluster,
    'service.get': (input) => ({ ...(cluster['service.get']?.(input) as ServiceView), reports }),
    'service.report': (input) =>
      input.get('report') === view.name ? view : { ...view, rows: [], failures: [] },
  };
  const { page, problems } = await visit(t, answers, '/services/auth');
  const panel = region(page, 'Reports');
  await panel
    .getByRole('row', { name: 'auth-2 auth-1 94 no receives no <b>changes</b> from auth-1' })
    .waitFor();
  await panel.getByText('No report from auth-3').waitFor();
  await checkLooks(t, page, 'service-reports');
  await panel.getByRole('button', { name: 'Differences' }).click();
  await panel.getByText('Nothing to report.').waitFor();
  t.same(problems, []);
});

test('an action is previewed before it runs, and a stop of all nodes warns', options, async (t) => {
  const cluster = madeUpCluster('backend');
  const parameters = [{ name: 'to', description: 'The new primary', required: true }];
  const failover = {
    name: 'failover',
    description: 'Promote a node',
    parameters,
    confirm: 'Writes will be lost',
    previews: true,
  };
  const dump = {
    name: 'export',
    description: 'Save a dump',
    parameters: [{ name: 'database', description: 'The database', required: true }],
    output: 'The file',
  };
  const outputs = ['3 <b>writes</b> are only on auth-1', 'auth-2 is the primary'];
  const answers: Answers = {
    ...cluster,
    'service.get': (input) => ({
      ...(cluster['service.get']?.(input) as ServiceView),
      actions: [failover, dump],
    }),
    'service.run': () => ({
      node: 'auth-2',
      output: outputs.shift() ?? '',
      durationMs: 2100,
      isPreview: outputs.length > 0,
    }),
  };
  const { page, problems } = await visit(t, answers, '/services/auth');
  const dialog = page.getByRole('dialog');
  await checkLooks(t, page, 'service-actions');
  await page.getByRole('button', { name: 'failover…' }).click();
  await dialog.getByLabel('The new primary').fill('auth-2');
  const send = async (button: string) => {
    const [request] = await Promise.all([
      page.waitForRequest(/service\.run/),
      dialog.getByRole('button', { name: button }).click(),
    ]);
    return Object.fromEntries(new URL(request.url()).searchParams);
  };
  t.match(await send('Preview'), { action: 'failover', confirmed: 'false' });
  await dialog.getByText('3 <b>writes</b> are only on auth-1').waitFor();
  await checkLooks(t, page, 'service-action-preview');
  t.match(await send('Run'), { node: 'auth-2', confirmed: 'true' });
  await dialog.getByText('Done on auth-2 in 2.1 s.').waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'export…' }).click();
  await dialog.getByText('shoal service run auth export database=VALUE --output PATH').waitFor();
  await checkLooks(t, page, 'service-action-stream');
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'Restart or stop…' }).click();
  await dialog.getByLabel('Command').selectOption('stop');
  await dialog.getByText('No node will serve it.').waitFor();
  await checkLooks(t, page, 'service-stop');
  t.same(problems, []);
});

test('the age of the last good backup is shown', options, async (t) => {
  const { page, problems } = await visit(t, madeUpCluster('backend'), '/nodes');
  t.match(await page.getByText('Last good backup').textContent(), /3 ?h.* ago.*\/var\/backups\/shoal/);
  await checkLooks(t, page, 'backup');
  t.same(problems, []);
});

test('services with data show the age of their backups', options, async (t) => {
  const { page, problems } = await visit(t, madeUpCluster('backend'), '/services');
  t.match(await page.getByText('Last backup of db').textContent(), /2 ?h.* ago/);
  t.match(await page.getByText('Last backup of shop').textContent(), 'no off-site backups');
  await checkLooks(t, page, 'data-backups');
  t.same(problems, []);
});

test('the timeline is live and has filters', options, async (t) => {
  const { page, controller, problems } = await visit(t, madeUpCluster('backend'), '/events');
  const events = page.getByRole('list', { name: 'Events, newest first' });
  await events.getByText('Login failed for <b>root</b>\ufffd').waitFor();
  controller.publish('event.follow', {
    ...{ id: '2000', at: Date.now(), kind: 'service-restarted', severity: 'warning', node: 'gw-1' },
    ...{ service: 'shop', by: null, text: 'shop on gw-1 was killed by signal 9', link: null },
  });
  await events.getByRole('listitem').first().getByText('killed by signal 9').waitFor();
  await checkLooks(t, page, 'events');
  await page.getByRole('button', { name: 'Changes' }).click();
  await events.getByText('killed by signal 9').waitFor({ state: 'detached' });
  await events.getByText('Anna applied revision 12').waitFor();
  await page.reload();
  await events.getByText('Anna applied revision 12').waitFor();
  t.equal(await events.getByText('Login failed').count(), 0, 'the address keeps the filter');
  t.same(problems, []);
});

test('tasks show their runs, run by hand, and an unknown result can be set', options, async (t) => {
  const run = (
    id: string,
    task: string,
    result: TaskRunView['result'],
    more: Partial<TaskRunView> = {},
  ): TaskRunView => ({
    ...{ id, service: 'auth', task, node: 'auth-1', trigger: 'schedule', result, detail: '' },
    ...{ startedAt: Date.now() - 60_000, durationMs: null, ...more },
  });
  const runs = [
    run('aa', 'clean', 'failed', { durationMs: 1200, detail: 'it exited with <b>4</b>' }),
    run('bb', 'clean', 'missed', { node: '', detail: 'no node reported a run' }),
    run('cc', 'clean', 'succeeded', {
      durationMs: 185_000,
      doubled: true,
      arguments: ['--older-than', '<b>30</b> days'],
    }),
    run('dd', 'migrate', 'unknown', {
      trigger: 'rollout',
      detail: 'the node lost power or restarted during the run',
    }),
    // An impossible time must not break the page.
    run('ee', 'clean', 'succeeded', { startedAt: 1.8e18 }),
  ];
  const task = { service: 'auth', timeZone: 'Europe/Berlin', nodes: 'one' } as const;
  const tasks: TaskView[] = [
    { ...task, name: 'migrate', beforeRollout: true, schedule: null, nextAt: null, lastRun: runs[3] ?? null },
    {
      ...task,
      name: 'clean',
      beforeRollout: false,
      schedule: '30 3 * * *',
      takesArguments: true,
      nextAt: Date.now() + 60_000,
      lastRun: runs[0] ?? null,
    },
    {
      ...task,
      name: 'console',
      beforeRollout: false,
      schedule: null,
      nextAt: null,
      lastRun: null,
      takesInput: true,
    },
  ];
  const answers: Answers = {
    ...madeUpCluster('backend'),
    'task.list': () => ({ tasks }),
    'task.runs': () => ({ runs }),
    'task.run': () => ({ runs: runs.slice(0, 1) }),
    'task.get': (input) => ({
      run: runs.find(({ id }) => id === input.get('id')) ?? run('', '', 'missed'),
      output: input.get('id') === 'aa' ? '<i>no</i> such table' : '',
    }),
    'task.resolve': () => run('dd', 'migrate', 'failed'),
  };
  const { page, problems } = await visit(t, answers, '/services/auth');
  const dialog = page.getByRole('dialog');
  await table(page, 'Runs of the tasks of auth').getByText('it exited with <b>4</b>').waitFor();
  await page.getByText('an unknown time').waitFor();
  await page.getByText('shoal task run auth console').waitFor();
  await checkLooks(t, page, 'service-tasks');
  await page.getByRole('button', { name: 'Run clean' }).click();
  await dialog.getByLabel('Arguments').fill('--older-than\n30 days\n');
  await checkLooks(t, page, 'service-task-arguments');
  const started = page.waitForRequest(/task\.run\?/);
  await dialog.getByRole('button', { name: 'Run' }).click();
  t.match(
    new URL((await started).url()).searchParams.getAll('arguments').join(),
    /--older-than.{1,3}30 days/,
  );
  await dialog.getByText('<i>no</i> such table').waitFor();
  await dialog.getByRole('button', { name: 'Done' }).click();
  await page.getByRole('button', { name: 'Show run dd' }).click();
  await dialog.getByRole('button', { name: 'It failed' }).waitFor();
  await checkLooks(t, page, 'service-task-run');
  const [request] = await Promise.all([
    page.waitForRequest(/task\.resolve/),
    dialog.getByRole('button', { name: 'It failed' }).click(),
  ]);
  t.match(Object.fromEntries(new URL(request.url()).searchParams), { id: 'dd', result: 'failed' });
  t.same(problems, []);
});
