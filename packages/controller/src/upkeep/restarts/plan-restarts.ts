import {
  disruptionObstacle,
  type Instance,
  type MaintenanceRunView,
  type ManifestService,
  type NodeView,
  type Pool,
  quorumOf,
  type ServiceStatusView,
  type Spec,
} from '@shoal/common';
import { isHealthy } from '../../fleet/nodes/report.js';
import { instanceOf } from '../maintenance/conditions.js';

/** What decisions about pending restarts depend on. */
export interface RestartSnapshot {
  readonly nodes: readonly NodeView[];
  readonly spec: Pick<Spec, 'services' | 'rollout'>;
  readonly pools: readonly Pick<Pool, 'service' | 'balancer'>[];
  readonly definitions: (
    node: string,
  ) => readonly Pick<ManifestService, 'name' | 'peers' | 'voters' | 'quorum' | 'health' | 'drain'>[];
}

/** A service that runs code from before an update. */
export interface RestartPlan {
  readonly service: string;
  readonly nodes: readonly string[];
  readonly reason: string;
  /** The node whose turn it is, and what it needs. */
  readonly next: string;
  readonly command: 'restart' | 'reload';
  /** How long clients outside the cluster need to return to the previous node, ms. */
  readonly gapMs: number;
  /** Why Shoal doesn't do it by itself now; undefined if it does. */
  readonly obstacle: string | undefined;
}

interface Placed extends Instance {
  readonly view: NodeView;
  readonly status: ServiceStatusView;
}

type Instances = ReadonlyMap<string, readonly Placed[]>;

/** How long an abort pauses automatic restarts, ms. */
const abortPauseMs = 86_400_000;

/** Why a current run pauses all automatic restarts: an update that broke one service must not reach the others. */
export function pauseAfter(run: MaintenanceRunView, now: number): string | undefined {
  if (run.params['automatic'] === undefined || run.endedAt === null) return undefined;
  if (run.status === 'failed') return 'the last automatic restart failed';
  const isPaused = run.status === 'aborted' && now - run.endedAt < abortPauseMs;
  return isPaused ? 'an automatic restart was aborted less than a day ago' : undefined;
}

/** A plan for each service with a pending restart on a connected node. */
export function planRestarts(snapshot: RestartSnapshot): RestartPlan[] {
  const placed = snapshot.nodes.flatMap((view) => {
    const seen = { view, presence: view.connected ? 'connected' : 'offline' } as const;
    return view.services.map((status) => ({ view, status, ...instanceOf(status.service, view.name, seen) }));
  });
  const instances = new Map<string, Placed[]>(placed.map(({ status }) => [status.service, []]));
  for (const one of placed) instances.get(one.status.service)?.push(one);
  // The primary comes after its replicas, so that it only moves once.
  const rank = (one: Placed): number => (ownObstacle(one) ? 2 : Number(one.isPrimary));
  return [...instances].flatMap(([service, all]) => {
    const pending = all.filter(
      ({ view, status }) => view.connected && status.pendingRestart && !status.stopped,
    );
    const [own] = pending.toSorted((a, b) => rank(a) - rank(b));
    if (own?.status.pendingRestart === undefined) return [];
    const { reason, reloadSuffices } = own.status.pendingRestart;
    return {
      service,
      nodes: pending.map(({ node }) => node),
      reason,
      next: own.node,
      command: reloadSuffices ? 'reload' : 'restart',
      gapMs: own.status.outerDrainMs ?? 0,
      obstacle: obstacleOf(own, instances, snapshot),
    };
  });
}

function ownObstacle({ node, state, view, status }: Placed): string | undefined {
  if (state !== 'serving') return `it is ${state} on ${node}`;
  if (view.running?.hash !== view.desired?.hash) return `${node} doesn't run its revision`;
  // The new process would read files that nobody has checked.
  return view.drifts.some(({ service }) => service === status.service)
    ? `it has drifted on ${node}`
    : undefined;
}

function obstacleOf(own: Placed, instances: Instances, snapshot: RestartSnapshot): string | undefined {
  const { service, pendingRestart, outerDrainMs } = own.status;
  const { spec, pools, definitions } = snapshot;
  const policy = spec.services[service]?.restartAfterUpdates ?? spec.rollout?.restartAfterUpdates ?? 'safe';
  if (policy === 'never') return 'restartAfterUpdates is never';
  const all = instances.get(service) ?? [];
  // The update may be the cause.
  const broken = all.find(({ view, status }) => view.connected && !isHealthy({ services: [status] }));
  const trouble = broken ? `it is unhealthy on ${broken.node}` : ownObstacle(own);
  if (trouble !== undefined || pendingRestart?.reloadSuffices) return trouble;

  const others = all.filter((one) => one !== own);
  const definition = definitions(own.node).find(({ name }) => name === service);
  const quorum = definition && quorumOf(definition);
  const disruption = disruptionObstacle({ service, own, others, quorum, voters: definition?.voters });
  if (disruption !== undefined) return `on ${own.node}, ${disruption.text}`;
  if (policy === 'always') return undefined;
  if (others.length === 0) return 'it has only one instance';
  if (quorum === 'majority' && others.length === 1) return 'it needs both of its nodes for a majority';
  const balancers = pools.flatMap((pool) => (pool.service === service && instances.get(pool.balancer)) || []);
  const deaf = balancers.find(({ view }) => !view.connected || view.member !== 'alive');
  if (deaf !== undefined) return `its load balancer on ${deaf.node} may not follow a drain`;
  const movesClients = balancers.length > 0 || outerDrainMs !== undefined || definition?.drain?.handOver;
  return movesClients ? undefined : 'no load balancer or floating address can move its clients';
}
