import { coded, type ServiceStatusView, ShoalError } from '@shoal/common';
import t from 'tap';
import type { EffectiveLicense } from '../../fleet/license/effective-license.js';
import type { EventDraft } from './event-draft.js';
import { nextEventId } from './event-id.js';
import { knownLicense, licenseEvents, type SeenLicense } from './license-events.js';
import { drainEvents, driftEvents, failureKey, rejectionEvents } from './node-events.js';
import {
  nextReachability,
  type Reachability,
  reachabilityEvents,
  reachabilityOf,
} from './reachability-events.js';
import { rejectedChange, subjectOf } from './request-events.js';
import { rolloutEvents, type SeenRollout } from './rollout-events.js';
import { type KnownService, nextService, serviceEvents } from './service-events.js';
import { startEvent } from './start-event.js';

const words = (drafts: readonly EventDraft[]): string[] => drafts.map(({ kind, text }) => `${kind}: ${text}`);

t.test('the reach of a node is only judged once it is certain', async (t) => {
  const table: readonly (readonly [
    Parameters<typeof reachabilityOf>[0],
    string | undefined,
    Reachability | undefined,
  ])[] = [
    ['connected', 'dead', 'up'],
    ['away', undefined, undefined],
    ['away', 'alive', undefined],
    ['offline', 'dead', 'down'],
    ['offline', undefined, 'down'],
    ['offline', 'alive', 'unlinked'],
    ['offline', 'left', 'left'],
  ];
  for (const [presence, state, expected] of table) {
    const member = state === undefined ? undefined : ({ state, since: 0 } as never);
    t.equal(
      reachabilityOf(presence, { isNew: false, member, now: 20_000 }),
      expected,
      `${presence} ${state}`,
    );
  }
  const left = { state: 'left', since: 15_000 } as const;
  t.equal(
    reachabilityOf('offline', { isNew: false, member: left, now: 20_000 }),
    undefined,
    'it may restart',
  );
  t.equal(reachabilityOf('offline', { isNew: true, member: undefined, now: 0 }), 'new');
});

t.test('nodes that crash, leave and return', async (t) => {
  const table: readonly (readonly [Reachability, Reachability, string])[] = [
    ['new', 'up', ''],
    ['up', 'down', 'node-crashed: gw-3 crashed or lost its network'],
    ['up', 'left', 'node-left: gw-3 left: its agent was stopped'],
    [
      'up',
      'unlinked',
      'node-unreachable: gw-3 lost its connection to the controller, but other nodes still reach it',
    ],
    ['unlinked', 'down', 'node-crashed: gw-3 crashed or lost its network'],
    ['down', 'unlinked', ''],
    ['left', 'down', ''],
    ['down', 'up', 'node-returned: gw-3 returned after 5 min'],
    ['left', 'up', 'node-returned: gw-3 returned after 5 min'],
  ];
  for (const [before, seen, expected] of table) {
    const found = reachabilityEvents('gw-3', before, nextReachability(before, seen), {
      lastedMs: 300_000,
      unseen: '',
    });
    t.equal(words(found).join(), expected, `${before} -> ${seen}`);
  }
  t.equal(nextReachability('up', undefined), 'up');
});

t.test('services that restart, fail and recover', async (t) => {
  const healthy: KnownService = { state: 'healthy', restarts: 1 };
  const running = {
    service: 'web',
    process: 'running',
    health: 'healthy',
    detail: '',
    startedAt: 1,
    restarts: 1,
  };
  const table: readonly (readonly [KnownService | undefined, Partial<ServiceStatusView>, string])[] = [
    [undefined, { restarts: 4 }, ''],
    [healthy, {}, ''],
    [healthy, { restarts: 2 }, 'service-restarted: web on gw-3 restarted'],
    [
      healthy,
      { restarts: 4, exit: 'exit code 1' },
      'service-restarted: web on gw-3 restarted 3 times: exit code 1',
    ],
    [healthy, { restarts: 0 }, ''],
    [
      healthy,
      { health: 'unhealthy', detail: 'connect\nrefused.' },
      'service-unhealthy: web on gw-3 is unhealthy: connect refused',
    ],
    [healthy, { process: 'failed', health: 'unknown' }, "service-unhealthy: web on gw-3 doesn't run"],
    [undefined, { health: 'unhealthy' }, 'service-unhealthy: web on gw-3 is unhealthy'],
    [{ ...healthy, state: 'unhealthy' }, {}, 'service-healthy: web on gw-3 is healthy again'],
    [{ ...healthy, state: 'unhealthy' }, { health: 'unknown' }, ''],
    [{ ...healthy, state: 'failed' }, { health: 'unknown' }, 'service-healthy: web on gw-3 is healthy again'],
  ];
  for (const [before, part, expected] of table) {
    const found = words(serviceEvents('gw-3', before, { ...running, ...part }, ''));
    t.equal(found.join(), expected, JSON.stringify([before, part]));
  }
  t.same(nextService({ ...healthy, state: 'unhealthy' }, { ...running, health: 'unknown' }), {
    state: 'unhealthy',
    restarts: 1,
  });
});

t.test('drift, drains and changes that a node rejected', async (t) => {
  const drifts = ['conf', 'unit', 'user'].map((step) => ({ service: 'web', step }));
  t.match(driftEvents('gw-3', ['web/conf'], drifts), [
    { kind: 'drift', node: 'gw-3', service: 'web', text: 'gw-3 has drifted: web/unit, web/user' },
  ]);
  t.same(driftEvents('gw-3', ['web/conf', 'web/unit', 'web/user'], drifts.slice(1)), []);

  const drains: readonly (readonly [string[], string[], string | null, string])[] = [
    [[], ['*'], 'ann', 'drain: ann drained gw-3'],
    [[], ['web'], null, 'drain: web on gw-3 was drained'],
    [['web'], ['*'], 'ann', 'drain: ann drained gw-3'],
    [['*'], [], 'bob', 'drain-ended: bob undrained gw-3'],
    [['api', 'web'], ['web'], 'bob', 'drain-ended: bob undrained api on gw-3'],
    [['web'], ['web'], 'bob', ''],
  ];
  for (const [before, after, by, expected] of drains)
    t.equal(words(drainEvents('gw-3', before, after, by)).join(), expected, expected);

  const failure = { service: 'web', step: 'conf', message: 'nginx -t failed.', output: '', undone: true };
  const failed = { revision: 8, hash: 'h', attempt: 2, failure };
  t.same(words(rejectionEvents('gw-3', '', failed)), [
    'change-rejected: Revision 8 failed on gw-3 and was rolled back (web/conf): nginx -t failed',
  ]);
  t.same(words(rejectionEvents('gw-3', '', { ...failed, failure: { ...failure, untouched: true } })), [
    'change-rejected: gw-3 rejected revision 8 (web/conf): nginx -t failed',
  ]);
  t.match(rejectionEvents('gw-3', '', { ...failed, failure: { ...failure, undone: false } }), [
    { severity: 'critical' },
  ]);
  t.same(rejectionEvents('gw-3', failureKey(failed), failed), []);
  t.same(rejectionEvents('gw-3', failureKey(failed), null), []);
});

t.test("an event of one service doesn't quote the rollback errors of others", async (t) => {
  const own = coded(
    'rollback-failed',
    { service: 'web', step: 'run', detail: 'no unit' },
    { message: 'broken' },
  );
  const all = coded('rollback-also-failed', { service: 'pay', step: 'conf', detail: 'private' }, own);
  const textOf = (cause: { message: string }) => {
    const failure = { service: 'web', step: 'conf', output: '', undone: false, ...cause };
    return rejectionEvents('gw-3', '', { revision: 8, hash: 'h', failure })[0]?.text.split('(web/conf): ')[1];
  };
  const shown = 'broken. Rollback failed: web/run: no unit; pay/conf: see the rollout';
  t.equal(textOf(all), shown);
  t.equal(textOf({ message: all.message }), 'see the rollout', 'from an agent without codes');
});

t.test('rollouts that begin, end and are retried', async (t) => {
  const nodes = [{ status: 'undone', failure: null }];
  const seen = (part: object): SeenRollout =>
    ({
      revision: 8,
      status: 'running',
      cause: '',
      undone: false,
      request: null,
      nodes: [],
      ...part,
    }) as never;
  const abort = { what: 'abort', by: 'bob', at: 1 };
  const table: readonly (readonly [SeenRollout['status'] | undefined, object, string])[] = [
    [undefined, {}, 'rollout: ann applied revision 8: HTTP/2'],
    ['running', { status: 'paused' }, ''],
    ['running', { status: 'succeeded' }, 'rollout-ended: The rollout of revision 8 succeeded'],
    [
      'undoing',
      { status: 'failed', cause: 'gw-3 failed', undone: true, nodes },
      'rollout-ended: The rollout of revision 8 failed and was rolled back: gw-3 failed',
    ],
    [
      'undoing',
      { status: 'failed', undone: true, nodes: [{ failure: { step: 'conf', undone: false } }] },
      'rollout-ended: The rollout of revision 8 failed and was partly rolled back',
    ],
    [
      'undoing',
      { status: 'failed', undone: true, nodes: [{ failure: { step: 'deadline', undone: false } }] },
      'rollout-ended: The rollout of revision 8 failed and was rolled back',
    ],
    [
      'running',
      { status: 'aborted', request: abort },
      'rollout-ended: bob aborted the rollout of revision 8',
    ],
    [
      'running',
      { status: 'superseded' },
      'rollout-ended: Revision 8 was replaced before its rollout was complete',
    ],
    ['succeeded', { status: 'undoing', request: abort }, 'rollout: bob is undoing revision 8'],
    [
      undefined,
      { status: 'succeeded' },
      'rollout: ann applied revision 8: HTTP/2,rollout-ended: The rollout of revision 8 succeeded',
    ],
  ];
  for (const [before, part, expected] of table) {
    const found = rolloutEvents(before, seen(part), { author: 'ann', reason: 'HTTP/2' });
    t.equal(words(found).join(), expected, expected);
    t.ok(found.every(({ link }) => link === '/rollouts/8'));
  }
});

t.test('license changes', async (t) => {
  const license = { id: 'lic-7', issuedAt: 1, expiresAt: 10 * 86_400_000 };
  const seen = (part: object): SeenLicense =>
    ({
      license,
      tier: 'premium',
      state: 'active',
      next: [],
      problems: [],
      ...part,
    }) as unknown as EffectiveLicense;
  const none = seen({ license: null, tier: 'free', state: 'none' });
  const table: readonly (readonly [SeenLicense, SeenLicense, string])[] = [
    [none, none, ''],
    [none, seen({}), 'The license lic-7 (premium) is in force'],
    [seen({}), seen({ state: 'expiring' }), 'The license lic-7 expires in 10 d'],
    [seen({}), seen({ state: 'grace' }), 'The license lic-7 has expired, and its grace period has begun'],
    [
      seen({ state: 'grace' }),
      seen({ state: 'expired' }),
      'The license lic-7 has expired, so the limits of the free tier apply',
    ],
    [seen({}), none, 'The license lic-7 is no longer in force, so the limits of the free tier apply'],
    [seen({}), seen({ next: [{ licenseId: 'lic-8' }] }), 'The license lic-8 was installed for later'],
    [
      none,
      { ...none, problems: [{ source: 'f', licenseId: 'x', reason: 'signature', message: 'no' } as never] },
      'The license x is refused: no',
    ],
  ];
  for (const [before, after, expected] of table) {
    const found = licenseEvents(knownLicense(before), after, { now: 0, by: null });
    t.equal(found.map(({ text }) => text).join(), expected, expected);
  }
});

t.test('rejected changes of the spec, and who requested what', async (t) => {
  const actor = { name: 'ann' };
  const problems = [{ message: 'unknown key "x"', position: { file: 'c.yaml', line: 3, column: 5 } }];
  const error = new ShoalError('invalid_input', 'two problems', {
    problems: [...problems, { message: 'b' }],
  });
  t.match(rejectedChange({ operation: 'spec.apply', input: null, actor, error }), {
    by: 'ann',
    text: 'A change by ann was rejected: c.yaml:3:5: unknown key "x", and 1 more problem',
  });
  t.equal(rejectedChange({ operation: 'spec.apply', input: null, actor }), undefined);
  t.equal(rejectedChange({ operation: 'token.create', input: null, actor, error }), undefined);
  const down = new ShoalError('unavailable', 'down');
  t.equal(rejectedChange({ operation: 'spec.apply', input: null, actor, error: down }), undefined);
  t.equal(subjectOf({ operation: 'node.drain', input: { name: 'gw-3' }, actor }), 'node gw-3');
  t.equal(subjectOf({ operation: 'license.install', input: {}, actor }), 'license');
  t.equal(subjectOf({ operation: 'spec.apply', input: {}, actor }), undefined);
});

t.test('starts of the controller', async (t) => {
  const run = { version: '1.0.0', stoppedAt: 1000 };
  const textOf = (...args: Parameters<typeof startEvent>): string => startEvent(...args).text;
  t.equal(textOf(undefined, '1.0.0', 5), 'The controller started');
  t.equal(textOf(run, '1.0.0', 3000), 'The controller started');
  t.equal(textOf(run, '1.0.0', 7_201_000), 'The controller started after being off for 2 h');
  t.equal(textOf({ ...run, stoppedAt: null }, '1.0.0', 3000), 'The controller started after a crash');
  t.equal(textOf(run, '1.1.0', 3000), 'The controller started, now with version 1.1.0');
});

t.test('ids increase, also if the clock is set back', async (t) => {
  const first = nextEventId(undefined, 1000);
  const ids = [first, nextEventId(first, 1000), nextEventId(nextEventId(first, 1000), 900)];
  t.same(ids, ['0000000001000-0000', '0000000001000-0001', '0000000001000-0002']);
  t.equal(nextEventId('0000000001000-9999', 1000), '0000000001001-0000');
  t.equal(nextEventId(first, 1_700_000_000_000), '1700000000000-0000');
});
