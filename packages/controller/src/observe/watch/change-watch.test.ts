import { callName, type TrafficWindow, type WatchView } from '@shoal/common';
import t from 'tap';
import type { ObservedNode } from '../../fleet/nodes/observed-node.js';
import { policyOf } from '../../fleet/rollout/policy.js';
import { beginRollout, type RolloutNode, type RolloutState } from '../../fleet/rollout/state.js';
import { nextWatch } from './after-end.js';
import type { Period } from './ask-nodes.js';
import { CallerCluster, topologyOf } from './caller-cluster.test.support.js';
import { ChangeWatch, type ChangeWatchDeps } from './change-watch.js';

const startedAt = 3_600_000;

/** `services`: their traffic on node a. `goodUntil`: when an earlier, bad revision reached it. */
async function wasServingWell(
  services: Record<string, Partial<TrafficWindow>>,
  goodUntil = startedAt,
): Promise<boolean> {
  const evidence = Object.keys(services).map((service) => ({ service }));
  const deps = {
    nodes: { place: () => ({}), connection: () => null, measured: () => ({ evidence, services: [] }) },
    questions: {
      atBalancers: async () => undefined,
      async atNodes(service: string, periods: readonly Period[]) {
        const window = { ms: 60_000, requests: 600, errors: 0, latency: [], ...services[service] };
        return { windows: new Map(periods.map(({ node }) => [node, window])) };
      },
    },
    topology: {
      content: { spec: {} },
      httpPools: () => [],
      callers: () => [],
      graph: { allDependencies: () => [] },
    },
    ...{ changed: new Set(Object.keys(services)), rehearsals: [], intended: [], strictness: {} },
    goodUntil: new Map([['a', goodUntil]]),
    now: () => startedAt + 20_000,
  };
  const watch = new ChangeWatch(2, deps as unknown as ChangeWatchDeps);
  const nodes = [
    { node: 'a', batch: 1, attempt: 1, status: 'succeeded', startedAt, endedAt: startedAt } as RolloutNode,
  ];
  await watch.look({ ...beginRollout({ revision: 2, from: 1, at: 0, policy: policyOf() }), nodes });
  return watch.wasServingWell('a');
}

t.test('a node was serving well if it had requests and no errors just before its turn', async (t) => {
  t.equal(await wasServingWell({ shop: {}, idle: { requests: 0 } }), true);
  t.equal(await wasServingWell({ shop: {}, api: { errors: 1 } }), false);
  t.equal(await wasServingWell({ idle: { requests: 0 } }), false);
  t.equal(await wasServingWell({ shop: {} }, startedAt - 90_000), false, 'only an earlier minute is known');
});

t.test('a node gets the requests of those that passed before it, unless it is the last', async (t) => {
  const evidence = [{ service: 'shop', requests: 600, errors: 1 }];
  const deps = {
    nodes: { place: () => ({}), connection: () => null, measured: () => ({ evidence, services: [] }) },
    questions: { atBalancers: async () => undefined, atNodes: async () => ({ windows: new Map() }) },
    topology: {
      content: { spec: {} },
      httpPools: () => [],
      callers: () => [],
      graph: { allDependencies: () => [], to: () => [] },
    },
    ...{ changed: new Set(['shop']), rehearsals: [], intended: [], strictness: {}, goodUntil: new Map() },
    now: () => startedAt,
  };
  const watch = new ChangeWatch(2, deps as unknown as ChangeWatchDeps);
  const earlierWith = async (...statuses: RolloutNode['status'][]) => {
    const nodes = statuses.map(
      (status, at) => ({ node: `n${at}`, batch: at + 1, status, startedAt, attempt: 1 }) as RolloutNode,
    );
    const state = { ...beginRollout({ revision: 2, from: 1, at: 0, policy: policyOf() }), nodes };
    await watch.look(state);
    return watch.gate(state, 'n2', 3, ['shop']).earlier;
  };
  t.equal(await earlierWith('offered', 'pending'), undefined);
  t.same(await earlierWith('succeeded', 'succeeded', 'offered', 'pending'), [
    { service: 'shop', requests: 1200, errors: 2 },
  ]);
  t.equal(await earlierWith('succeeded', 'succeeded', 'offered'), undefined);
});

/** The only instance of `api` gets its new version at second 100. From then on, this many of ten calls fail `shop`. */
function release(
  failing: number,
  settings: Partial<ChangeWatchDeps> = {},
  change: Partial<RolloutState> = {},
) {
  const topology = topologyOf('proxy', 1, 1);
  const cluster = new CallerCluster(topology);
  const evidence = [{ service: 'api', found: [], gaps: [], warnings: [], traffic: '', restarted: true }];
  const { nodes } = cluster.deps;
  const watch = new ChangeWatch(2, {
    ...cluster.deps,
    nodes: { ...nodes, measured: (node: string) => ({ ...nodes.measured(node), evidence }) },
    manifests: { at: () => ({ manifest: { services: [{ name: 'api' }] } }) },
    ...{ old: topology, changed: new Set(['api']), goodUntil: new Map(), rollouts: {} },
    ...{ rehearsals: [], intended: [], strictness: {}, brokenCallers: 'stop', onBroken: () => undefined },
    ...settings,
  } as unknown as ChangeWatchDeps);
  const node = {
    node: 'api1',
    batch: 1,
    attempt: 1,
    previous: 1,
    status: 'offered',
    startedAt: 99_000,
  } as RolloutNode;
  const state = {
    ...beginRollout({ revision: 2, from: 1, at: 0, policy: policyOf() }),
    nodes: [node],
    ...change,
  };
  const seen = {
    presence: 'connected',
    settled: true,
    running: 'h',
    hash: 'h',
    failed: null,
  } as ObservedNode;
  const verdict = () => watch.verdicts(state, new Map([['api1', seen]])).nodes.get('api1');
  /** Plays until `isDone`, and returns the seconds since the change. */
  const until = async (isDone: () => boolean): Promise<number> => {
    for (; cluster.second < 300; cluster.second += 1) {
      if (cluster.second >= 100) await watch.look(state);
      if (cluster.second >= 100 && isDone()) break;
      const failed = cluster.second >= 100 ? failing : 0;
      cluster.count('shop1', callName('shop', 'api'), 'api1', 'GET /', 'served', 10);
      cluster.count('edge1', 'edge', 'shop1', 'GET /', 'served', 10 - failed);
      cluster.count('edge1', 'edge', 'shop1', 'GET /', 'failed', failed);
    }
    return cluster.second - 100;
  };
  return { watch, verdict, until };
}

t.test(
  "a service without a load balancer is verified by its caller's proxy, in the gate's usual time",
  async (t) => {
    const { verdict, until } = release(0);
    t.equal(await until(() => verdict() !== 'watch'), 10);
    t.strictSame(verdict(), {
      evidence: [
        {
          service: 'api',
          verified: true,
          text: 'shop on shop1: 100 requests in 10s, 0 % failed (0 % of 600 before), 95 % within 20 ms (20 ms before)',
        },
      ],
    });
  },
);

t.test('a node waits while a caller looks broken, and then fails', async (t) => {
  const { verdict, until } = release(10);
  await until(() => verdict() !== 'watch');
  t.match(verdict(), {
    failure: {
      service: 'api',
      step: 'gate',
      message:
        /^the new version of api broke its caller shop: \d+ of \d+ requests.* failed, 0 of 600 before\. .*--accept \/,/,
      parts: [{ code: 'caller-broken', args: { service: 'api', caller: 'shop' } }, { code: 'can-accept' }],
    },
  });
});

t.test('an older cluster, and an accepted change, only warn and take no longer', async (t) => {
  const accepted = { policy: { ...policyOf(), accept: ['/'] } };
  for (const { verdict, until } of [release(10, { brokenCallers: 'warn' }), release(10, {}, accepted)]) {
    t.equal(await until(() => verdict() !== 'watch'), 10);
    t.match(verdict(), { evidence: [{ verified: true, warning: 'its caller shop got worse' }] });
  }
});

t.test("an undo isn't judged by its callers", async (t) => {
  const { verdict, until } = release(10, {}, { policy: { ...policyOf(), isUndo: true } });
  t.equal(await until(() => verdict() !== 'watch'), 0);
  t.hasProp(verdict() as object, 'evidence');
});

t.test(
  'after the end, the watch restores a release that broke a caller, if nothing speaks against it',
  async (t) => {
    const node = {
      node: 'api1',
      batch: 1,
      attempt: 1,
      status: 'succeeded',
      startedAt: 99_000,
      endedAt: 100_000,
    };
    const after = async (settings: Partial<ChangeWatchDeps>, obstacle?: string) => {
      const { watch, until } = release(10, settings, { status: 'succeeded', nodes: [node as RolloutNode] });
      let [view, at] = [{ status: 'watching', until: 60, service: '', text: '' } as WatchView, 0];
      await until(() => {
        view = nextWatch(view, ++at, watch.watched(), () => obstacle);
        return view.status !== 'watching';
      });
      return view;
    };
    t.match(await after({}), { status: 'restored', service: 'api', text: 'broke its caller shop' });
    t.match(await after({}, 'api has data'), { status: 'alerted', service: 'api', isCauseUnclear: false });
    t.match(await after({ brokenCallers: 'warn' }), {
      status: 'passed',
      text: /broke its caller shop.*remove "apply.brokenCallers/,
    });
  },
);
