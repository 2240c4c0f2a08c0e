import { gateRules, type TrafficWindow } from '@shoal/common';
import t from 'tap';
import type { Primary } from '../../fleet/nodes/primaries.js';
import type { Period } from './ask-nodes.js';
import { type InspectDeps, type Instance, inspectInstance } from './instances.js';

const now = 3_600_000;
const turnAt = now - 20_000;

/** A load balancer that remembers five minutes, with ten requests a second. Since the node's turn, a tenth fails. */
function windowOf({ since, until }: Period): TrafficWindow {
  const ms = Math.max(0, until - Math.max(since, now - 300_000));
  const errors = since >= turnAt ? ms / 1000 : 0;
  return { ms, requests: ms / 100, errors, errorsBySecond: Array(errors).fill(1), latency: [] };
}

/**
 * Looks at a node that last ran a good revision at this time. Returns what was found, and the periods asked for.
 * `primary`: the last known one of its database. Only db2 claims that role now.
 */
async function look(
  goodUntil: number,
  primary?: Primary,
  state: Partial<Instance> = {},
  traffic = windowOf,
  calledRelease?: string,
): Promise<{ instance: Instance; asked: number[] }> {
  const asked: number[] = [];
  const topology = {
    httpPools: () => [],
    graph: { allDependencies: () => ['db'], dependencies: () => ['db'] },
    nodesOf: () => [],
  };
  const parts = {
    nodes: {
      places: () => [],
      measured: () => undefined,
      connection: () => ({}),
      place: () => ({}),
      primaries: { of: () => primary },
      view: (node: string) => ({ connected: true, services: [{ service: 'db', primary: node === 'db2' }] }),
    },
    questions: {
      answers: async () => true,
      atNodes: async () => ({ windows: new Map(), seenBy: '' }),
      atBalancers: async (_topology: unknown, _service: string, periods: readonly Period[]) => {
        asked.push(...periods.map(({ until }) => until));
        return { windows: new Map(periods.map((one) => [one.node, traffic(one)])), seenBy: 'lb on edge' };
      },
    },
    old: topology,
    topology,
    isUnchanged: () => false,
    calledRelease: () => calledRelease,
    now: () => now,
  } as unknown as InspectDeps;
  const instance: Instance = {
    node: 'web1',
    service: 'app',
    own: undefined,
    rules: gateRules({ observeMs: 10_000, adapts: true }),
    goodUntil,
    startedAt: turnAt,
    changedAt: turnAt,
    restarts: 0,
    isFresh: true,
    finding: { state: 'fine', since: turnAt, text: '' },
    after: windowOf({ node: 'web1', since: turnAt, until: now }),
    ...state,
  };
  await inspectInstance('app', [instance], parts);
  return { instance, asked };
}

t.test('after a bad revision, a change is compared with the time before that one', async (t) => {
  const { instance, asked } = await look(now - 120_000);
  t.same(asked, [now, now - 120_000]);
  t.match(instance.finding, { state: 'bad', text: '10 % of 200 requests failed' });
  t.match(instance.finding.parts, [
    { code: 'requests-failed' },
    { code: 'seen-by-balancers', args: { balancers: 'lb on edge' } },
  ]);
});

t.test(
  'if the agents have forgotten that time, it is compared with the minute before its turn',
  async (t) => {
    const { instance } = await look(now - 600_000);
    t.match(instance.finding, { state: 'bad', text: /10 % of 200 requests failed.* 0 % of 600 before/ });
  },
);

t.test(
  'a service that had no requests at that time is compared with its last minute, unless that has errors',
  async (t) => {
    const baseline = async (errors: number) => {
      const traffic = (period: Period): TrafficWindow => ({
        ...windowOf(period),
        ...(period.until < turnAt ? { requests: 0 } : { errors }),
      });
      return (await look(now - 120_000, undefined, {}, traffic)).instance.before;
    };
    t.match(await baseline(0), { requests: 600, errors: 0 });
    t.match(await baseline(30), { requests: 0, errors: 0 });
  },
);

t.test("a switchover during the rollout doesn't count against the database's users", async (t) => {
  const findingWith = async (primary: Primary) => (await look(turnAt, primary)).instance.finding;
  const text = 'db switched over from db1 to db2';
  const switched = (msAgo: number): Primary => ({ node: 'db2', switchover: { text, at: now - msAgo } });
  t.match(await findingWith({ node: 'db1' }), {
    state: 'doubt',
    switchover: 'db is waiting for a new primary',
  });
  t.match(await findingWith(switched(8000)), { state: 'doubt', switchover: text });
  t.match(await findingWith(switched(61_000)), { state: 'bad' }, 'later failures do');
});

t.test(
  "once its node has passed, a caller isn't blamed during the release of a service that it calls",
  async (t) => {
    const text = 'api, which it calls, is being changed';
    const findingOf = async (isFresh: boolean) =>
      (await look(turnAt, undefined, { isFresh }, windowOf, text)).instance.finding;
    t.match(await findingOf(false), { state: 'doubt', switchover: text });
    t.match(await findingOf(true), { state: 'bad' });
  },
);

t.test('failures from before a dropped suspicion still count, unless they had another cause', async (t) => {
  const next = async (finding: Instance['finding']) =>
    (await look(turnAt, undefined, { isFresh: false, finding })).instance.finding;
  const dropped = { state: 'fine', since: now - 1000, persistentSince: turnAt, text: '' } as const;
  t.match(await next(dropped), { state: 'bad', text: '20 of 200 requests failed' });
  const excused = await next({ ...dropped, state: 'doubt' });
  t.match(await next({ ...excused, state: 'fine' }), { state: 'fine' });
});
