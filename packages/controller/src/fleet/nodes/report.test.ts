import type { NodeReport__Output } from '@shoal/common';
import t from 'tap';
import { type KnownNode, nodeView } from './node-view.js';
import { type MeasuredState, mergeReport, needsOffer } from './report.js';

const failure = {
  service: 'web',
  step: 'conf',
  message: 'no',
  output: 'emerg',
  undone: true,
  untouched: true,
};
const empty: NodeReport__Output = {
  full: false,
  runningHash: '',
  runningRevision: 0,
  failedHash: '',
  failedRevision: 0,
  failedAttempt: 0,
  failure: null,
  state: 'CONVERGE_STATE_UNSPECIFIED',
  services: [],
  convergingHash: '',
  gossipKeys: null,
  draining: [],
  drifts: null,
  lease: null,
  retry: null,
  certificates: null,
  tasks: null,
  updates: null,
  evidence: [],
};
const web = {
  service: 'web',
  process: 'running',
  health: 'healthy',
  detail: 'ok',
  startedAtMs: 0,
  restarts: 1,
};
const drifts: MeasuredState['drifts'] = [
  {
    service: 'web',
    step: 'conf',
    since: 4,
    difference: '-a\n+b',
    policy: 'repair',
    state: 'failed',
    detail: 'web/conf: no',
    retryAt: 9,
  },
];
const measured: MeasuredState = {
  runningHash: 'h1',
  runningRevision: 1,
  failed: null,
  state: 'idle',
  convergingHash: '',
  gossipKeys: null,
  draining: [],
  drifts: [],
  lease: null,
  services: [
    { service: 'web', process: 'running', health: 'healthy', detail: '', startedAt: 5, restarts: 0 },
  ],
};

t.test('the exit reason of a restarted service is shown if the agent knows it', async (t) => {
  const of = (exit?: string) =>
    mergeReport(measured, { ...empty, services: [{ ...web, ...(exit === undefined ? {} : { exit }) }] });
  t.equal(of('exit code 1').services[0]?.exit, 'exit code 1');
  t.equal(of('x'.repeat(9999)).services[0]?.exit?.length, 200);
  t.notOk('exit' in (of().services[0] ?? {}));
});

t.test('the lease is shown as last reported', async (t) => {
  const reported = { state: 'warning', tier: 'premium', expiresAtMs: 9, detail: '' };
  const first = mergeReport(measured, { ...empty, lease: reported });
  t.same(first.lease, { state: 'warning', tier: 'premium', expiresAt: 9 });
  t.same(mergeReport(first, empty).lease, first.lease, "it doesn't report it");
  t.same(mergeReport(first, { ...empty, lease: { ...reported, state: 'odd' } }).lease, first.lease);
  t.same(mergeReport(first, { ...empty, full: true }).lease, null, "an agent that doesn't report it");
  const none = { ...reported, state: 'degraded', tier: 'free', expiresAtMs: 0 };
  t.same(mergeReport(first, { ...empty, lease: none }).lease, {
    state: 'degraded',
    tier: 'free',
    expiresAt: null,
  });
});

t.test('drifts are kept until the next report of them, and limited', async (t) => {
  const reported = {
    service: 'web',
    step: 'conf',
    sinceMs: 4,
    difference: '-a\n+b',
    policy: 'repair',
    state: 'failed',
    detail: 'web/conf: no',
    retryAtMs: 9,
  };
  const first = mergeReport(measured, { ...empty, drifts: { found: [reported] } });
  t.same(first.drifts, drifts);
  t.same(mergeReport(first, { ...empty, state: 'CONVERGING' }).drifts, drifts, "it doesn't report them");
  t.same(mergeReport(first, { ...empty, drifts: { found: [] } }).drifts, []);
  t.same(mergeReport(first, { ...empty, full: true }).drifts, [], "an agent that doesn't check");
  const odd = { ...reported, policy: 'what', state: 'ever', retryAtMs: 0, difference: 'x'.repeat(1e6) };
  const many = mergeReport(first, { ...empty, drifts: { found: Array(1000).fill(odd) } }).drifts ?? [];
  t.equal(many.length, 500);
  t.match(many[0], { policy: 'report', state: 'left', retryAt: null, difference: /^x{20000}$/ });
});

t.test('a full report replaces everything, a partial one only its parts', async (t) => {
  const first = mergeReport(null, {
    ...empty,
    full: true,
    runningHash: 'h1',
    runningRevision: 1,
    state: 'IDLE',
    services: [web],
  });
  t.match(first, {
    runningHash: 'h1',
    state: 'idle',
    failed: null,
    services: [{ startedAt: null, restarts: 1 }],
  });
  const second = mergeReport(first, { ...empty, state: 'CONVERGING', convergingHash: 'h2' });
  t.match(second, {
    runningHash: 'h1',
    runningRevision: 1,
    state: 'converging',
    convergingHash: 'h2',
    services: [{ service: 'web' }],
  });
  const third = mergeReport(second, {
    ...empty,
    state: 'FAILED',
    failedHash: 'h2',
    failedRevision: 2,
    failure: { ...failure, lastingSteps: [], parts: [] },
  });
  t.match(third, {
    runningHash: 'h1',
    state: 'failed',
    convergingHash: '',
    failed: { hash: 'h2', revision: 2, failure },
  });
  const fourth = mergeReport(third, { ...empty, full: true, state: 'IDLE' });
  t.match(fourth, { runningHash: '', failed: null, services: [] });
});

const halfUndone = { ...failure, undone: false };

t.test(
  'a manifest is offered unless the node runs it, and has nothing to finish, repair or forget',
  async (t) => {
    const runs = (change: Partial<MeasuredState>): Partial<MeasuredState> => ({
      runningHash: 'h2',
      changes: [{ service: 'web', runningHash: 's', state: 'idle', failed: null, ...change }],
    });
    const table: readonly (readonly [string, Partial<MeasuredState>, boolean])[] = [
      ['it runs it', runs({}), false],
      ['it runs something else', {}, true],
      ['it runs nothing', { runningHash: '' }, true],
      ['it runs it, but leaves it for something else', runs({ state: 'converging' }), true],
      ['something else failed there before', runs({ failed: { hash: 'h9', revision: 1, failure } }), true],
      [
        'it went back to it from a later one that failed',
        runs({ failed: { hash: 'h9', revision: 3, failure } }),
        false,
      ],
      [
        "what failed there couldn't be undone",
        runs({ failed: { hash: 'h9', revision: 3, failure: halfUndone } }),
        true,
      ],
    ];
    const desired = { hash: 'h2', revision: 2 };
    for (const [what, part, expected] of table)
      t.equal(needsOffer(desired, { ...measured, ...part }, false), expected, what);
    t.ok(needsOffer(desired, { ...measured, ...runs({}) }, true), 'an earlier offer is on its way');
  },
);

t.test('the status of a node', async (t) => {
  const node: KnownNode = {
    record: {
      name: 'a',
      site: 'default',
      enrolledAt: 1,
      agentVersion: '1',
      certificates: [{ serial: 's', notAfter: 9 }],
    },
    facts: null,
    now: 0,
    drainAsked: [],
    measured,
    connected: true,
    lastSeenAt: 2,
    member: 'alive',
    desired: { hash: 'h1', revision: 1 },
  };
  const failed = { hash: 'h2', revision: 2, failure: { ...failure, untouched: false } };
  const sick = measured.services.map((service) => ({ ...service, health: 'unhealthy' }));
  const table: readonly (readonly [string, Partial<KnownNode>])[] = [
    ['ok', {}],
    ['ok', { desired: null }],
    ['new', { measured: null, connected: false }],
    ['converging', { measured: { ...measured, state: 'undoing', failed } }],
    ['failed', { measured: { ...measured, failed } }],
    ['ok', { measured: { ...measured, runningRevision: 3, failed }, desired: { hash: 'h1', revision: 3 } }],
    ['unhealthy', { measured: { ...measured, services: sick } }],
    ['behind', { desired: { hash: 'h2', revision: 2 } }],
    ['behind', { desired: { hash: 'h2', revision: 2 }, measured: { ...measured, drifts } }],
    ['unhealthy', { measured: { ...measured, services: sick, drifts } }],
    ['drifted', { measured: { ...measured, drifts } }],
    ['down', { connected: false, member: 'dead', measured: { ...measured, drifts } }],
    ['unreachable', { connected: false }],
    ['unreachable', { connected: false, member: 'suspect' }],
    ['unreachable', { connected: false, member: null }],
    ['down', { connected: false, member: 'dead' }],
    ['down', { connected: false, member: 'left' }],
    ['unreachable', { member: 'dead' }],
    ['unhealthy', { member: 'dead', measured: { ...measured, services: sick } }],
    ['ok', { member: 'suspect' }],
    ['ok', { member: 'left' }],
  ];
  for (const [status, part] of table)
    t.equal(nodeView({ ...node, ...part }).status, status, `${status} ${JSON.stringify(part)}`);
  t.same(
    nodeView({ ...node, desired: { hash: 'h1', revision: 4 } }).running,
    { hash: 'h1', revision: 4 },
    'the same content has the newer revision',
  );
  t.equal(nodeView(node).certificateExpiresAt, 9);
});
