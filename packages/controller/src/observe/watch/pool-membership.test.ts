import type { Pool } from '@shoal/common';
import t from 'tap';
import { askPools, balancerUsage, checkDrain, PoolJoins, type PoolNodes } from './pool-membership.js';
import type { Topology } from './topology.js';

interface Balancer {
  readonly agent?: 'offline' | 'frozen';
  /** Default: it has no pool. */
  readonly hosts?: readonly string[];
  readonly state?: string;
  readonly stopped?: boolean;
  /** It isn't running this yet. */
  readonly convergingHash?: string;
  /** The states of its services in revisions. Default: its agent reports none. */
  readonly changes?: Record<string, string>;
  /** What the proxy of the caller `shop` on this node uses. Default: it doesn't run there. */
  readonly calls?: readonly string[];
}

const hosts = ['10.0.0.1'];

/** The service `web` on `web1`, behind `lb` on these nodes. */
function cluster(balancers: Record<string, Balancer>, draining: string[] = [], hasOtherClients = false) {
  const asked: string[] = [];
  const places = Object.keys(balancers).map((name) => ({ name }));
  const nodes = {
    places: () => [...places, { name: 'web1' }],
    reportedAddress: () => '10.0.0.1:9896',
    measured(name: string) {
      const { state = 'idle', stopped, convergingHash, changes, calls } = balancers[name] ?? {};
      return {
        state,
        draining,
        convergingHash,
        changes: changes && Object.entries(changes).map(([service, state]) => ({ service, state })),
        services: [
          { service: name === 'web1' ? 'web' : 'lb', stopped },
          ...(calls ? [{ service: 'shop' }] : []),
        ],
      };
    },
    connection(name: string) {
      const { agent, hosts, calls } = balancers[name] ?? {};
      const pool = async (_service: string, _hosts: unknown, names: string[]) => {
        asked.push(name);
        if (names.join() === 'shop') return { exists: true, hosts: calls, idleConnections: 3 };
        if (agent === 'frozen') throw new Error('timeout');
        return { exists: hosts !== undefined, hosts: hosts ?? [], idleConnections: 2 };
      };
      return agent === 'offline' ? null : { ask: { pool } };
    },
  } as unknown as PoolNodes;
  const pools: Partial<Pool>[] = [{ balancer: 'lb', service: 'web', port: 80 }];
  if (Object.values(balancers).some(({ calls }) => calls))
    pools.push({ balancer: 'shop', service: 'web', port: 80, isCall: true });
  const edges = pools.map((pool) => ({ kind: pool.isCall ? 'call' : 'backend', pool }));
  const to = (name: string, only?: string) =>
    edges.filter(({ kind, pool }) => pool.service === name && kind === (only ?? kind));
  const topology = {
    graph: { to },
    httpPools: () => pools,
    nodesOf: () => places,
    timeouts: () => [{ readMs: 90_000 }],
    hasOtherClients: () => hasOtherClients,
  };
  const topologies = [topology as unknown as Topology];
  return {
    asked,
    usage: (node = 'web1') => balancerUsage(nodes, topologies, node),
    drain: (node = 'web1') => checkDrain(nodes, topologies, node, { service: 'web' }),
    pools: () => askPools(nodes, topologies, 'web', ['web1']),
  };
}

t.test("only a load balancer's own answer confirms its backends", async (t) => {
  const table: [Balancer, string][] = [
    [{ hosts }, 'used'],
    [{ hosts: [] }, 'unused'],
    [{ hosts: [], state: 'converging' }, 'changing'],
    [{ state: 'gating' }, 'changing'],
    [{ agent: 'offline' }, 'unknown'],
    [{ agent: 'frozen' }, 'unknown'],
    [{ hosts, stopped: true }, ''],
    [{}, ''],
  ];
  for (const [edge, expected] of table)
    t.equal(
      (await cluster({ edge }).usage()).map(({ state }) => state).join(),
      expected,
      JSON.stringify(edge),
    );
  t.match(await cluster({ edge: { hosts } }, ['web']).usage(), [{ state: 'last-resort' }]);
});

t.test('a drain waits for the load balancers that still use the node, and can report that', async (t) => {
  const balancers: Record<string, Balancer> = {
    slow: { hosts, state: 'converging' },
    done: { hosts: [] },
    away: { agent: 'offline' },
    inRollout: { hosts, convergingHash: 'next' },
  };
  t.same(await cluster(balancers).drain(), {
    pending: ['lb on slow still uses it'],
    notVerified: ['lb on away is offline'],
    silent: [{ name: 'lb on away', node: 'away', address: '10.0.0.1:9896' }],
    confirmed: false,
    balancers: Array(2).fill({ host: '10.0.0.1', idleConnections: 2 }),
    ports: [80],
    readTimeoutMs: 90_000,
  });
  t.same((await cluster(balancers).drain('slow')).pending, [], 'not for its own');
  t.same(
    await cluster(balancers, ['web']).drain(),
    {
      pending: [],
      notVerified: [],
      silent: [],
      confirmed: false,
      balancers: [],
      ports: [80],
      readTimeoutMs: 90_000,
    },
    'it is the last resort',
  );
});

t.test("a drain also waits for a caller's proxy, whatever its node is changing", async (t) => {
  const changing = { hosts: [], state: 'converging', convergingHash: 'next' };
  t.match(await cluster({ edge: { ...changing, calls: hosts } }).drain(), {
    pending: ['shop on edge still uses it'],
    confirmed: false,
    balancers: { length: 0 },
  });
  t.match(await cluster({ edge: { hosts: [], calls: [] } }).drain(), {
    confirmed: true,
    balancers: [{ idleConnections: 5 }],
    holdTimeoutMs: 60_000,
  });
  t.match(await cluster({ edge: { ...changing, stopped: true, calls: [] } }).drain(), { confirmed: true });
});

t.test(
  'nobody is asked about a service without a pool, and at most 200 of 5,000 nodes otherwise',
  async (t) => {
    const { asked, usage } = cluster(
      Object.fromEntries(Array.from({ length: 5000 }, (_, at) => [`n${at}`, { hosts }])),
    );
    t.same([await usage('n1'), asked], [[], []]);
    t.equal((await usage()).filter(({ state }) => state === 'unknown').length, 4800);
    t.equal(asked.length, 200);
  },
);

t.test('a new backend waits for reachable load balancers, and only once for one that is stuck', async (t) => {
  const joins = new PoolJoins();
  const warning = async (b: Balancer, ms: number) =>
    joins.warning('web1', await cluster({ a: { hosts }, b }).pools(), ms);
  t.equal(await warning({ hosts }, 0), '');
  t.equal(await warning({ agent: 'offline' }, 0), 'not verified that it gets requests: lb on b is offline');
  t.equal(await warning({ hosts: [] }, 14_000), undefined);
  t.match(await warning({ hosts: [] }, 15_000), "lb on b hasn't added it yet");
  t.match(await warning({ hosts: [] }, 0), "lb on b hasn't added it yet");
});

t.test(
  'a drain is confirmed only by all load balancers, and only if they are the only clients',
  async (t) => {
    const done = { hosts: [] };
    t.ok((await cluster({ a: done, b: done }).drain()).confirmed);
    const doubtful: Balancer[] = [
      { hosts },
      { hosts, convergingHash: 'next' },
      { ...done, state: 'gating' },
      { agent: 'offline' },
      { agent: 'frozen' },
    ];
    for (const b of doubtful) t.notOk((await cluster({ a: done, b }).drain()).confirmed, JSON.stringify(b));
    t.notOk((await cluster({}).drain()).confirmed, 'no load balancer');
    t.notOk((await cluster({ a: done }, [], true).drain()).confirmed, 'other clients');
  },
);

t.test("a load balancer is judged by its own change, not by another service's on its node", async (t) => {
  const busy = (state: string, lb: string) => ({
    state,
    convergingHash: 'next',
    changes: { lb, blog: state },
  });
  const table: [Balancer, string][] = [
    [{ ...busy('converging', 'idle'), hosts }, 'used'],
    [{ ...busy('converging', 'idle'), hosts: [] }, 'unused'],
    [{ ...busy('gating', 'idle'), hosts, stopped: true }, ''],
    [busy('gating', 'idle'), ''],
    [busy('converging', 'gating'), 'changing'],
    [{ state: 'converging', changes: { lb: 'idle' }, hosts: [] }, 'changing'],
  ];
  for (const [edge, expected] of table)
    t.equal(
      (await cluster({ edge }).usage()).map(({ state }) => state).join(),
      expected,
      JSON.stringify(edge),
    );
  const drain = (edge: Balancer) => cluster({ edge }).drain();
  t.same((await drain({ ...busy('gating', 'idle'), hosts })).pending, ['lb on edge still uses it']);
  t.same((await drain({ ...busy('gating', 'converging'), hosts })).pending, []);
  t.ok((await drain({ ...busy('gating', 'idle'), hosts: [] })).confirmed);
});
