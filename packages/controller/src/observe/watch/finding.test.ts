import { coded, gateRules, type ManifestService, type TrafficWindow, type WatchView } from '@shoal/common';
import t from 'tap';
import { type NodeChange, nextWatch, restoreObstacle, type WatchedInstance } from './after-end.js';
import { type Finding, type InstanceSnapshot, nextFinding, trafficProblem } from './finding.js';
import { evidenceOf, type InstanceFacts } from './node-result.js';

const traffic = (seconds: number, requests: number, errors = 0): TrafficWindow => {
  return { ms: seconds * 1000, requests, errors, latency: [] };
};
const rules = gateRules({ observeMs: 10_000, adapts: true });
const fine: Finding = { state: 'fine', since: 0, text: '' };

/** The states after each of these looks. */
function states(
  ...snapshots: readonly (readonly [second: number, part: Partial<InstanceSnapshot>])[]
): string[] {
  let finding = fine;
  return snapshots.map(([second, part]) => {
    const usual = { problem: undefined, cause: undefined, after: traffic(5, 100), isFresh: false };
    finding = nextFinding(finding, { at: second * 1000, ...usual, ...part });
    return finding.state;
  });
}

const errors = coded('requests-failed', { detail: 'errors' });

t.test('a problem counts at once right after a change, and later only if new requests confirm it', (t) => {
  const problem = errors;
  t.same(states([1, { problem, isFresh: true }]), ['bad']);
  t.same(states([30, { problem }], [33, { problem }], [36, { problem }]), ['suspect', 'suspect', 'bad']);
  t.same(states([30, { problem }], [36, {}], [41, {}]), ['suspect', 'suspect', 'fine']);
  t.end();
});

t.test("a small consumer's problem has a minute to be confirmed, however busy the service is", (t) => {
  const seen = { problem: errors, isNarrow: true };
  t.same(states([30, seen], [50, {}], [70, seen]), ['suspect', 'suspect', 'bad']);
  t.same(states([30, seen], [94, {}], [96, {}]), ['suspect', 'suspect', 'fine']);
  t.end();
});

t.test('errors from a time when something else was broken are never blamed on the change', (t) => {
  const [problem, cause] = [errors, 'the database is down'];
  const looks = states([1, { problem, cause, isFresh: true }], [9, { problem, isFresh: true }], [20, {}]);
  t.same(looks, ['doubt', 'suspect', 'fine']);
  t.end();
});

t.test('requests that stop arriving are a problem only while other backends get theirs', (t) => {
  const problem = (after: TrafficWindow, others: number) =>
    trafficProblem(traffic(60, 600), after, rules, { before: traffic(60, 600), after: traffic(5, others) })
      ?.message;
  t.match(problem(traffic(15, 0), 100), 'it answered no request in 15s, while the other backends did');
  t.equal(problem(traffic(15, 0), 0), undefined, 'the clients went home');
  t.equal(problem(traffic(15, 0), 2), undefined, 'most of them did');
  t.equal(problem(traffic(8, 0), 100), undefined, 'it may still be returning to the pool');
  t.end();
});

t.test("a node without a log of its own waits for its load balancers' view", (t) => {
  const own = { service: 'app', found: [], gaps: ['it has no access log'], warnings: [], traffic: '' };
  const known = (
    pooled: Partial<NonNullable<InstanceFacts['pooled']>>,
    more: Partial<InstanceFacts> = {},
  ): InstanceFacts => ({
    service: 'app',
    own: { ...own, restarted: true, lastingSteps: [] },
    rules,
    finding: fine,
    ms: 1000,
    pooled: {
      seenBy: 'lb on edge',
      gap: '',
      before: traffic(60, 600),
      after: undefined,
      isStarving: false,
      ...pooled,
    },
    ...more,
  });
  t.equal(evidenceOf(known({})), undefined);
  t.equal(evidenceOf(known({ after: traffic(5, 50) })), undefined);
  t.match(evidenceOf(known({ after: traffic(10, 100) })), {
    verified: true,
    text: /^lb on edge: 100 requests in 10s/,
  });
  t.equal(evidenceOf(known({ after: traffic(20, 0), isStarving: true })), undefined);
  const idle = { before: traffic(60, 0), after: traffic(1, 0) };
  t.match(evidenceOf(known(idle)), {
    verified: false,
    text: 'it has no access log; lb on edge sent it no requests',
  });
  t.equal(
    evidenceOf(known(idle, { rules: gateRules({ observeMs: 10_000 }) })),
    undefined,
    'a set time holds',
  );
  t.equal(evidenceOf(known({ ...idle, before: traffic(0, 0) })), undefined, 'forgotten is not idle');
  t.match(evidenceOf(known({ gap: "edge isn't connected" })), {
    verified: false,
    text: /edge isn't connected$/,
  });
  t.match(evidenceOf(known({}, { ms: 60_000, own: undefined })), {
    verified: false,
    text: /reported no evidence/,
  });
  t.end();
});

const watch: WatchView = { status: 'watching', until: 120_000, service: '', text: '' };

function watched(...all: readonly Finding['state'][]): WatchedInstance[] {
  return all.map((state, index) => {
    const finding = { state, since: 0, text: 'errors' };
    return { node: `n${index}`, service: 'app', finding, hasBaseline: true, isBusy: true };
  });
}

t.test('after the end, the revision before is restored only if the change is clearly the cause', (t) => {
  const status = (all: readonly WatchedInstance[], at = 60_000, obstacle?: string) =>
    nextWatch(watch, at, all, () => obstacle).status;
  t.equal(status(watched('fine', 'fine')), 'watching');
  t.equal(status(watched('fine', 'fine'), 120_000), 'passed');
  t.equal(status(watched('fine', 'suspect'), 125_000), 'watching');
  t.equal(status(watched('bad', 'bad', 'fine')), 'restored');
  t.equal(status(watched('bad', 'suspect')), 'watching');
  t.equal(status(watched('bad', 'fine')), 'alerted');
  t.equal(status(watched('doubt', 'doubt')), 'alerted');
  t.equal(status(watched('bad'), 200_000), 'alerted');
  t.equal(status(watched('bad').map((one) => ({ ...one, hasBaseline: false }))), 'alerted');
  const alerted = nextWatch(watch, 60_000, watched('bad'), () => 'it has data');
  t.match(alerted, {
    status: 'alerted',
    service: 'app',
    text: 'app on n0: errors. Not restored: it has data',
  });
  t.equal(nextWatch(alerted, 130_000, watched('fine'), () => undefined).status, 'recovered');
  t.end();
});

t.test('a restore must be able to undo everything, and must leave services and secrets alone', (t) => {
  const app = { name: 'app', params: { v: 1 }, process: {}, steps: [] } as unknown as ManifestService;
  const changed = { ...app, params: { v: 2 } };
  const db = { ...app, name: 'db', peers: ['one'] };
  const obstacle = (part: Partial<NodeChange>) =>
    restoreObstacle('undo', [{ node: 'one', before: [db, app], after: [db, changed], lasting: [], ...part }]);
  t.equal(obstacle({}), undefined);
  t.equal(restoreObstacle('stop', []), 'rollout.onFailure is stop');
  t.equal(obstacle({ lasting: ['app/migrate'] }), "the step app/migrate can't be undone");
  t.equal(
    obstacle({ after: [db, app], lasting: ['app/migrate'] }),
    undefined,
    'an earlier revision ran that',
  );
  t.match(obstacle({ lasting: undefined }), "didn't report");
  t.equal(obstacle({ before: [db] }), 'that would remove app from one');
  t.match(
    obstacle({ after: [db, { ...app, secrets: [{ path: ['p'], name: 's', version: '2' }] }] }),
    'secrets of app',
  );
  t.end();
});

t.test('an alert is withdrawn when a switchover explains it, and the watch passes after that', async (t) => {
  const switchover = 'db switched over from a to b';
  const look = (finding: Finding) => [
    { node: 'n', service: 'app', finding, hasBaseline: true, isBusy: true },
  ];
  const seen = { problem: errors, cause: 'db on a has restarted', after: undefined, isFresh: false };
  const excused = nextFinding({ state: 'bad', since: 0, text: '' }, { ...seen, at: 9000, switchover });
  const alerted = { status: 'alerted', until: 10_000, service: 'app', text: 'errors' } as const;
  const waiting = nextWatch(alerted, 9000, look(excused), () => undefined);
  t.match(waiting, { status: 'watching', until: 39_000, text: switchover });
  const later = nextFinding(excused, { ...seen, at: 30_000 });
  t.match(later, { state: 'suspect', since: 35_000 }, 'only new requests count');
  const fine = nextFinding(later, { ...seen, at: 60_000, problem: undefined });
  t.equal(nextWatch(waiting, 60_000, look(fine), () => undefined).status, 'passed');
});
