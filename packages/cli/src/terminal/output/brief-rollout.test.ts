import type { ClusterEvent, RolloutView } from '@shoal/common';
import { test } from 'tap';
import { briefRolloutText, createBriefProgress } from './brief-rollout.js';
import { palette } from './text.js';

const step = (
  node: string,
  name: string,
  kind: string,
  text: string,
  service = 'web',
  code?: string,
): ClusterEvent => ({
  type: 'step',
  event: { node, revision: 2, service, step: name, kind, text, at: 0, ...(code && { code }) },
});

const working = (node: string): ClusterEvent => ({
  type: 'rollout',
  rollout: {
    status: 'running',
    message: '',
    nodes: [{ node, status: 'offered', batch: 1, failure: null }],
  } as unknown as RolloutView,
});

const diff = (node: string, line: string) =>
  step(node, 'config', 'started', `--- /${node}\n+++ /${node}\n@@ -1 +1 @@\n on ${node}\n+${line}\n`);

test('a diff is printed again only if it changes other lines', async (t) => {
  const { event } = createBriefProgress(palette({}), 0);
  t.equal(event(diff('a', 'x'), 0), '  web/config /a\n    @@ -1 +1 @@\n     on a\n    +x\n');
  t.equal(event(diff('b', 'x'), 0), '');
  t.match(event(diff('c', 'y'), 0), '+y');
  t.match(event(diff('a', 'z 0123456789ab'), 0), '+z');
  t.equal(event(diff('b', 'z ba9876543210'), 0), '', 'each node has its own digest');
  const long = step('a', 'site', 'started', `--- /a\n+++ /a\n@@ -1 +1 @@\n${' same\n'.repeat(20)}+z\n`);
  t.equal(event(long, 0), '  web/site /a\n    @@ -1 +1 @@\n    +z\n', 'a long one loses its context');
  const huge = step('a', 'main', 'started', `--- /a\n+++ /a\n${'@@ -1 +1 @@\n+z\n'.repeat(20)}`);
  t.equal(event(huge, 0), '  web/main /a\n    (42 lines)\n', 'many changes are only counted');
});

test('a new file is only printed if its node fails', async (t) => {
  const { event } = createBriefProgress(palette({}), 0);
  const added = '--- /a\n+++ /a\n@@ -0,0 +1,1 @@\n+x\n';
  t.equal(event(step('a', 'program', 'started', `new file /a, mode 0644\n${added}`), 0), '');
  t.match(event(step('a', 'list', 'started', added), 0), '+x', 'a file that was empty has changed');
  t.match(event(step('a', 'check', 'failed', 'exit 1'), 0), 'new file /a');
});

test('warnings are printed, and a failure brings the steps of its node and all later ones', async (t) => {
  const { event } = createBriefProgress(palette({}), 0);
  t.match(event(step('a', 'config', 'warning', 'edited by hand'), 0), 'edited by hand');
  t.equal(
    event(step('a', 'check', 'output', 'fine'), 0) + event(step('b', 'check', 'output', 'bad port'), 0),
    '',
  );
  t.equal(
    event(step('b', 'check', 'failed', 'exit 1'), 0),
    '  b web/check output: bad port\n  b web/check failed: exit 1\n',
  );
  t.match(event(step('b', 'health', 'output', 'healthy'), 0), 'healthy');
});

test('a slow step is shown, and later that it still runs', async (t) => {
  const { event, tick } = createBriefProgress(palette({}), 0);
  t.equal(event(working('a'), 0) + event(step('a', 'package', 'started', 'installing'), 0) + tick(1000), '');
  t.equal(tick(6000), '  a web/package started: installing\n');
  t.equal(tick(12_000), '');
  t.equal(tick(40_000), '  still waiting for a\n');
});

test('a rollout that is on hold says so, instead of waiting for its node', async (t) => {
  const { event, tick } = createBriefProgress(palette({}), 0);
  const { rollout } = working('a') as { rollout: RolloutView };
  const held = { ...rollout, message: 'It waits.', notice: { code: 'rollout-on-hold' } } as RolloutView;
  t.equal(event(working('a'), 0), '');
  t.equal(event({ type: 'rollout', rollout: held }, 0), 'running: It waits.\n');
  t.equal(tick(60_000), '');
});

test('a deploy prints phases, and neither diffs nor the replies of load balancers', async (t) => {
  const { event, tick } = createBriefProgress(palette({}), 0, 'web');
  const events = [
    working('a'),
    diff('a', 'x'),
    step('a', 'unpack', 'started', 'missing'),
    step('a', 'task.migrate', 'started', 'running the task migrate', 'web', 'task-run'),
    step('a', 'drain', 'started', 'asked'),
    step('a', 'health', 'output', 'healthy'),
    step('a', 'drain', 'done', 'accepts requests again'),
    step('a', 'gate', 'started', 'watching traffic for 9 s'),
    step('a', 'servers', 'started', 'differs', 'edge'),
    step('a', 'servers', 'output', 'New server registered.', 'edge'),
  ];
  t.strictSame(events.map((one) => event(one, 0)).filter(Boolean), [
    '  a: updating web\n',
    '  a: running the task migrate of web\n',
    '  a: draining web\n',
    '  a: checking the health of web\n',
    '  a: watching the traffic of web\n',
  ]);
  t.equal(tick(6000), '  a web/gate started: watching traffic for 9 s\n');
});

test('a deploy that fails prints the diff and output of that step only', async (t) => {
  const { event } = createBriefProgress(palette({}), 0, 'web');
  for (const one of [step('a', 'unpack', 'output', 'fine'), diff('b', 'y'), diff('a', 'x')]) event(one, 0);
  const text = event(step('a', 'config', 'failed', 'exit 1'), 0);
  t.match(text, /\+x\n {2}a web\/config failed: exit 1\n$/);
  t.notMatch(text, /fine|\+y/);
  t.equal(event(step('a', 'config', 'undone', 'restored'), 0), '  a: rolling back web\n');
  t.equal(event(step('a', 'unpack', 'undone', 'removed'), 0), '');
});

test('a deploy ends with its evidence, its addresses and how to undo it alone', async (t) => {
  const evidence = [{ service: 'web', verified: true, text: 'GET / 200' }];
  const nodes = ['a', 'b'].map((node) => ({ node, failure: null, evidence }));
  const rollout = {
    revision: 2,
    from: 1,
    message: '',
    startedAt: 0,
    endedAt: 1500,
    nodes,
    services: ['web'],
  };
  const web = { name: 'web', addresses: ['http://a:81'], publicAddresses: ['https://web.example'] };
  const deploy = { service: 'web', withSpec: false };
  t.strictSame(briefRolloutText(rollout as unknown as RolloutView, [web], palette({}), deploy).split('\n'), [
    'revision 2: succeeded in 1.5 s',
    'web: verified on a, b: GET / 200',
    'Visitors reach web at https://web.example',
    'web is at http://a:81',
    'To undo it: shoal undo web',
    '',
  ]);
  const beside = { ...rollout, isPartial: true } as unknown as RolloutView;
  t.match(briefRolloutText(beside, [], palette({})), 'To undo it: shoal revision restore 1 --service web\n');
});
