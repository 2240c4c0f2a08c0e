import type { ClusterEvent, RolloutNodeView, RolloutView, StepEventView } from '@shoal/common';
import { ShoalError } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { test } from 'tap';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { rolloutTable, rolloutText, stepLine } from '../../terminal/output/rollout.js';
import { palette } from '../../terminal/output/text.js';
import { findRollout, followRollout, type RequestedEnd } from './follow-rollout.js';

const plain = palette({ isTTY: false });
const failure = { service: 'web', step: 'conf', message: 'no', output: '', undone: true };

function nodeOf(node: string, batch: number, part: Partial<RolloutNodeView> = {}): RolloutNodeView {
  return {
    node,
    status: 'pending',
    batch,
    previous: 1,
    startedAt: null,
    endedAt: null,
    failure: null,
    ...part,
  };
}

const began: RolloutView = {
  revision: 7,
  from: 6,
  status: 'running',
  strategy: 'canary',
  batches: 2,
  // In the future, so it is always `0s ago`.
  startedAt: Date.now() + 3_600_000,
  endedAt: null,
  promoteAt: null,
  deadlineAt: null,
  undone: false,
  request: null,
  possible: ['pause', 'abort'],
  notice: null,
  message: 'Batch 1 of 2: waits for a.',
  nodes: [nodeOf('a', 1, { status: 'offered', startedAt: 1 }), nodeOf('b', 2), nodeOf('c', 0)],
};
const promoted: RolloutView = {
  ...began,
  status: 'awaiting-promotion',
  message: 'A runs it. Awaits promotion: shoal rollout promote, or undo it: shoal rollout abort.',
  nodes: [
    nodeOf('a', 1, { status: 'succeeded', startedAt: 1000, endedAt: 3500 }),
    nodeOf('b', 2),
    nodeOf('c', 0),
  ],
};

const isView = (item: RolloutView | StepEventView | Error): item is RolloutView =>
  !(item instanceof Error) && 'nodes' in item;

/** A command's output, and a client that returns these rollouts and steps; an error ends the stream. */
function fixture(
  streams: readonly (readonly (RolloutView | StepEventView | Error)[])[],
  { json = false, asOutput = false } = {},
) {
  const printed = { out: '', notes: '' };
  const interrupt = new AbortController();
  const context = {
    json,
    paint: plain,
    print: (text: string) => {
      printed.out += text;
    },
    note: (text: string) => {
      printed.notes += `${text}\n`;
    },
    progress: (text: (paint: typeof plain) => string) => {
      if (!json) printed.notes += text(plain);
    },
    showLine: (value: unknown, line: (value: never) => string) => {
      printed.out += json ? `${JSON.stringify(value)}\n` : line(value as never);
    },
    show: (value: unknown, table: (value: never) => string) => {
      printed.out += json ? JSON.stringify(value) : table(value as never);
    },
    interrupted: interrupt.signal,
  } as unknown as CommandContext;
  const left = streams.map((stream) => [...stream]);
  const last = streams.at(-1)?.findLast(isView);
  const client = {
    call: async (name: string) => (name === 'network.get' ? { isSettled: true } : { ...last, events: [] }),
    async *watch(): AsyncGenerator<ClusterEvent> {
      for (const view of left.shift() ?? []) {
        if (view instanceof Error) throw view;
        yield isView(view) ? { type: 'rollout', rollout: view } : { type: 'step', event: view };
      }
      if (left.length === 0) interrupt.abort();
    },
  } as unknown as ControllerClient;
  return {
    context,
    printed,
    follow: (requested?: RequestedEnd) => followRollout(context, client, 7, { requested, asOutput }),
  };
}

test('a rollout is followed until it ends, even if the controller restarts', async (t) => {
  const gone = new ShoalError('unavailable', 'gone');
  const ended: RolloutView = {
    ...promoted,
    status: 'succeeded',
    message: '',
    endedAt: began.startedAt + 12_300,
    nodes: promoted.nodes.map((node) => ({ ...node, status: 'succeeded' })),
  };
  const step = { node: 'a', revision: 7, service: 'web', step: 'run', kind: 'done', text: 'started', at: 1 };
  const streams = [
    [began, step, gone],
    [step, began, promoted, promoted, ended],
  ];
  const { printed, follow } = fixture(streams, { asOutput: true });
  await follow();
  t.match(
    printed.out,
    [
      'batch 1 of 2',
      'a: converging',
      '  a web/run done: started',
      'a: succeeded in 2.5 s',
      'awaiting-promotion: A runs it. Awaits promotion: shoal rollout promote, or undo it: shoal rollout abort.',
      'b: succeeded',
      'revision 7 (from 6): succeeded, canary, 2 batches, started 0s ago, took 12.3 s',
    ].join('\n'),
    "nothing about c, which the change doesn't affect",
  );
  t.match(printed.notes, /^The controller is unreachable\. Waiting for it/);
  const applied = fixture(streams);
  await applied.follow();
  t.match(applied.printed.out, /^revision 7 \(from 6\): succeeded/, 'the outcome is the output');
  t.match(applied.printed.notes, /^batch 1 of 2\na: converging\n/, 'events are progress');
  const json = fixture([[began, step, ended]], { json: true });
  await json.follow();
  t.equal(JSON.parse(json.printed.out).status, 'succeeded', 'one document');
  t.equal(json.printed.notes, '');
  const watched = fixture(streams, { json: true, asOutput: true });
  await watched.follow();
  const lines = watched.printed.out.trimEnd().split('\n');
  t.strictSame(
    lines.map((line) => (JSON.parse(line) as ClusterEvent).type),
    ['rollout', 'step', 'rollout', 'rollout', 'rollout', 'rollout'],
    'one event per line, without duplicate steps',
  );
  t.match(JSON.parse(lines.at(-1) ?? ''), { rollout: { status: 'succeeded' } });
});

test('following a rollout waits for a controller that is being restarted', async (t) => {
  const { context, printed } = fixture([]);
  const answers = [new ShoalError('unavailable', 'gone'), began];
  const client = {
    call: async () => {
      const answer = answers.shift();
      if (answer instanceof Error) throw answer;
      return answer;
    },
  } as unknown as ControllerClient;
  t.equal((await findRollout(context, client, {})).revision, 7);
  t.match(printed.notes, 'gone\nRetrying');
  answers.push(new ShoalError('not_found', 'no such'));
  await t.rejects(findRollout(context, client, {}), { code: 'not_found' }, 'any other error is final');
});

test('the kind of error shows how a rollout ended', async (t) => {
  const nodes = [nodeOf('a', 1, { status: 'failed', failure }), nodeOf('b', 2, { status: 'undone' })];
  const failed: RolloutView = {
    ...began,
    status: 'failed',
    undone: true,
    message: 'What it changed was undone.',
    nodes,
  };
  await t.rejects(fixture([[began, failed]]).follow(), {
    code: 'step_failed',
    message:
      /The rollout of revision 7 failed\. What it changed was undone\.\nfailed on a, service web, step conf/,
  });
  const aborted: RolloutView = { ...failed, status: 'aborted', request: { what: 'abort', by: 'ann', at: 1 } };
  await t.rejects(fixture([[aborted]]).follow(), { code: 'conflict', message: /was aborted by ann/ });
  const asked = fixture([[aborted]]);
  await asked.follow('abort');
  t.match(asked.printed.out, 'aborted, undone', "a requested end isn't an error");
  await fixture([[failed]]).follow('abort');
  const left: RolloutView = { ...aborted, undone: false };
  await fixture([[left]]).follow('keep');
  await t.rejects(fixture([[left]]).follow('abort'), { code: 'conflict' }, "it couldn't be undone");
  await t.rejects(fixture([[{ ...began, status: 'superseded' }]]).follow(), { code: 'conflict' });
  await t.rejects(fixture([[began]]).follow(), {
    code: 'unavailable',
    message: 'Stopped watching; the rollout of revision 7 continues',
    hint: /shoal rollout watch/,
  });
  await t.rejects(fixture([[new ShoalError('not_found', 'no such')]]).follow(), { code: 'not_found' });
});

test('a step shows its status and its differences', async (t) => {
  const event = { node: 'a', revision: 7, service: 'web', step: 'run', kind: 'done', text: 'started', at: 1 };
  t.equal(stepLine(event, plain), '  a web/run done: started\n');
  const text = '--- /a\n+++ /a\n@@ -1,1 +1,1 @@\n-x\n+y\n';
  t.equal(
    stepLine({ ...event, kind: 'started', text }, plain),
    '  a web/run started\n    --- /a\n    +++ /a\n    @@ -1,1 +1,1 @@\n    -x\n    +y\n',
  );
});

test('what a rollout is waiting for comes first, then its nodes by batch', async (t) => {
  t.equal(
    rolloutText(promoted, plain),
    `revision 7 (from 6): awaiting-promotion, canary, 2 batches, started 0s ago
A runs it. Awaits promotion: shoal rollout promote, or undo it: shoal rollout abort.
BATCH  NODE  STATUS      TOOK
    1  a     succeeded  2.5 s
    2  b     pending        -
    -  c     pending        -
`,
  );
  const traffic = {
    requests: 600,
    perSecond: 10,
    errors: 30,
    errorRate: 0.05,
    refused: 0,
    p50: 0.0124,
    p99: null,
  };
  const services = [
    {
      service: 'web',
      canary: { ...traffic, nodes: 1, p95: 0.25, statuses: { '2xx': 330, '3xx': 0, '4xx': 240 } },
      others: { ...traffic, nodes: 12, perSecond: 120, errorRate: null, p95: null },
    },
  ];
  t.match(
    rolloutText({ ...promoted, canary: { since: Date.now() - 120_000, services } }, plain),
    `
Traffic since 2m ago:
SERVICE  NODES        REQUESTS/S  3XX  4XX  ERRORS    P50     P95
web      canary             10.0   0%  40%      5%  12 ms  250 ms
web      others (12)       120.0    ?    ?       -  12 ms       -
`,
  );
  t.match(rolloutText({ ...promoted, status: 'failed', undone: true }, plain), 'failed, undone');
  const nodes = promoted.nodes.map((node) => ({ ...node, failure: { ...failure, undone: false } }));
  const partly: RolloutView = { ...promoted, status: 'failed', undone: true, nodes };
  t.match(rolloutText(partly, plain), 'failed, partly undone');
  const evidence = [{ service: 'db', verified: true, text: '', lastingSteps: ['db/users'] }];
  const lasting = promoted.nodes.map((node) => ({ ...node, status: 'undone' as const, evidence }));
  t.notMatch(rolloutText({ ...partly, nodes: lasting }, plain), /(?<!partly )undone/, 'its nodes agree');
  t.match(rolloutTable([partly], plain), /failed +partly /);
  t.match(
    rolloutTable([promoted], plain),
    'REVISION  STATUS              UNDONE  STRATEGY  NODES   STARTED  TOOK  SERVICES\n       7  awaiting-promotion  -       canary    1 of 2  0s ago      -  -\n',
  );
});

test('a queued rollout says why it waits, and is followed to its end', async (t) => {
  const queued = {
    ...began,
    nodes: [],
    services: ['web'],
    queued: { behind: [5] },
    message: 'Queued behind revision 5.',
  };
  const other = { ...promoted, revision: 5 };
  const { follow, printed } = fixture([[queued, other, queued, began, { ...began, status: 'succeeded' }]]);
  await follow();
  t.equal(printed.notes, 'waiting: Queued behind revision 5.\nbatch 1 of 2\na: converging\n');
  t.match(rolloutTable([queued], plain), /7 +queued .* web\n$/);
});

test('a wait for a canary ends at its timeout, and names what it waited for', async (t) => {
  const { context } = fixture([]);
  const client = {
    async *watch(_: string, __: object, signal: AbortSignal): AsyncGenerator<ClusterEvent> {
      yield { type: 'rollout', rollout: promoted };
      await until('the timeout', () => signal.aborted);
    },
  } as unknown as ControllerClient;
  await t.rejects(followRollout(context, client, 7, { timeoutMs: 20 }), {
    reason: 'wait-timeout',
    message: /the rollout of revision 7 continues.*Awaits promotion/,
  });
});
