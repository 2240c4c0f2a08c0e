import type { NodeView, TrafficWindow } from '@shoal/common';
import { type DisruptionCase, disruptionCases } from '@shoal/common/testing/disruption-cases';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { gateOf } from '../../fleet/nodes/gate.js';
import type { ObservedNode } from '../../fleet/nodes/observed-node.js';
import { PeerLocks } from '../../fleet/rollout/peer-locks.js';
import { BalancerGate } from './balancer-gate.js';
import { exclusion, hostObstacle } from './conditions.js';
import type { MaintenanceSnapshot, Run, RunNode, SeenNode } from './run.js';

const changing = ({ states }: DisruptionCase): string[] =>
  [...states.keys()].filter((node) => states.get(node) === 'changing');

const update = (allowDowntime: boolean) => (one: DisruptionCase) => {
  const nodes = new Map(
    [...one.states].map(([name, state]) => {
      const services = [
        { service: 'web', health: state === 'unhealthy' ? state : 'healthy', primary: state === 'primary' },
      ];
      const view = {
        name,
        services,
        draining: [],
        drainAsked: state === 'drained' ? ['*'] : [],
      } as unknown as NodeView;
      return [
        name,
        {
          view,
          presence: state === 'lost' ? 'offline' : 'connected',
          tasks: { kinds: ['system-update'] },
        } as unknown as SeenNode,
      ];
    }),
  );
  const kind = { name: 'system-update', drains: true } as const;
  const snapshot: MaintenanceSnapshot = {
    at: 0,
    elapsed: 0,
    nodes,
    kind,
    definitions: () => [one.definition],
    trafficProblem: () => '',
  };
  const run = {
    kind: kind.name,
    drains: true,
    allowDowntime,
    nodes: changing(one).map((node) => ({ node, status: 'working' })),
  } as unknown as Run;
  const own = nodes.get('a') as SeenNode;
  return !exclusion(run, own, snapshot) && !hostObstacle(run, own, snapshot);
};

function offer(one: DisruptionCase): boolean {
  const seen = { peerServices: one.definition.peers && ['web'] } as unknown as ObservedNode;
  return new PeerLocks(new Map([...one.states.keys()].map((name) => [name, seen])), changing(one)).take('a');
}

for (const [trigger, goesAhead] of Object.entries({
  offer,
  update: update(false),
  'allow-downtime': update(true),
})) {
  t.test(`the trigger ${trigger} meets every guard`, async (t) => {
    for (const one of disruptionCases(trigger)) t.equal(goesAhead(one), one.goesAhead, one.title);
  });
}

t.test(
  'an update fails if the load balancers see a page turn into 404, unless the spec accepts that',
  async (t) => {
    const windowOf = (served: number, refused: number): TrafficWindow => ({
      ...{ ms: 60_000, requests: 100, errors: 0, latency: [] },
      routes: [{ name: 'GET /sale', served, refused, failed: 0, status: 404 }],
    });
    async function problem(after: TrafficWindow, accept: string[] = []): Promise<string | null> {
      const windows = [windowOf(100, 0), after];
      const gate = new BalancerGate(
        async () => ({
          windows: new Map([['a', windows.shift() ?? after]]),
          paths: [],
          seenBy: 'lb',
          gap: '',
        }),
        Date.now,
      );
      const node = { node: 'a', endedAt: null } as RunNode;
      const run = { id: 1, startedAt: 0, drains: true } as Run;
      for (const status of ['working', 'checking'] as const)
        gate.follow([{ ...run, nodes: [{ ...node, status }] }], () => ['web']);
      const ask = () => gate.problem(run, node);
      t.equal(ask(), null);
      gate.check(run, node, gateOf({ gate: { accept } }, { changedAnswers: 'stop' }));
      await until('the verdict', () => ask() !== null);
      return ask();
    }
    t.match(
      await problem(windowOf(0, 100)),
      'web: its load balancers saw: 100 of 100 requests for GET /sale were answered with 404',
    );
    t.equal(await problem(windowOf(0, 100), ['/sale']), '');
    t.equal(await problem(windowOf(100, 0)), '');
  },
);
