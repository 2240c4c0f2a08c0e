import {
  type BlueprintSet,
  changeRanks,
  type DormantServices,
  holdersFirst,
  type IntendedChange,
  type PlannedTask,
  type PlanRollout,
  type Rehearsal__Output,
  type Spec,
} from '@shoal/common';
import type { NodePlace } from '../../records/manifests/manifests.js';
import type { ObservedNode, PrimaryChange } from '../nodes/observed-node.js';
import { withPrimariesLast } from '../nodes/primaries-last.js';
import { updateNodes } from './batches.js';
import { planGate, planWatch } from './plan-gate.js';
import { policyOf } from './policy.js';
import { beginRollout } from './state.js';

/** The state of a node for planning. */
export interface NodeForPlan {
  readonly place: NodePlace;
  /** Content hash of its new manifest. */
  readonly hash: string;
  /** Content hash of what it runs; empty: nothing yet. */
  readonly running: string;
  /** Whether none of its services is unhealthy. */
  readonly healthy: boolean;
  /** Absent: the rollout won't skip it. */
  readonly presence?: 'offline';
  /** Services that change and stay on it. */
  readonly services: readonly string[];
  readonly primary?: PrimaryChange;
}

/**
 * Predicts the rollout of a spec with the current nodes, by the same rules that a real rollout uses.
 * `before`, `dormant`: the services of the revision that it replaces. `changed`: see `changeRanks`.
 */
export function planRollout(
  spec: Spec,
  nodes: readonly NodeForPlan[],
  {
    before = {},
    dormant,
    blueprints,
    changed: changedServices,
    rehearsals = [],
    tasks = [],
    intended = [],
  }: {
    readonly before?: Spec['services'] | undefined;
    readonly dormant?: DormantServices | undefined;
    readonly changed?: () => ReadonlySet<string>;
    readonly blueprints: BlueprintSet;
    readonly rehearsals?: readonly Rehearsal__Output[];
    readonly tasks?: readonly PlannedTask[];
    readonly intended?: readonly IntendedChange[];
  },
): PlanRollout {
  const policy = policyOf(spec.rollout);
  const places = nodes.map(({ place }) => place);
  const byNeeds = changeRanks(before, spec.services, places, changedServices);
  const ranks = holdersFirst(byNeeds, dormant, spec.services, places);
  const observed = new Map(
    nodes.map(({ place, services: _, ...node }) => [
      place.name,
      { ...unknown, ...node, back: node.running, site: place.site, rank: ranks.get(place.name) ?? 0 },
    ]),
  );
  const begun = beginRollout({ revision: 1, from: 0, at: 0, policy });
  const met = updateNodes(begun, withPrimariesLast(observed));
  const touched = met.nodes.filter(({ batch }) => batch > 0);
  const batches: string[][] = Array.from({ length: touched.at(-1)?.batch ?? 0 }, () => []);
  for (const { node, batch } of touched) batches[batch - 1]?.push(node);
  const { strategy, canary, onFailure, watchMs } = policy;
  const { promoteAfterMs } = canary;
  const servicesOf = new Map(nodes.map(({ place, services }) => [place.name, services]));
  const changed = touched.map(({ node, batch }) => ({ node, batch, services: servicesOf.get(node) ?? [] }));
  const gate = planGate(spec.rollout ?? {});
  const watch = planWatch(spec, changed, blueprints);
  const rehearsed = rehearsals.map(({ service, paths }) => ({
    service,
    paths: paths.map(({ host, path }) => host + path),
  }));
  return {
    strategy,
    batches,
    promoteAfterMs,
    atOnce: met.bound,
    onFailure,
    gate,
    ...watch,
    rehearsed,
    watchMs,
    ...(tasks.length > 0 && { tasks }),
    ...(intended.length > 0 && { intended }),
  };
}

/** What a plan assumes unless it knows better. */
const unknown: Omit<ObservedNode, 'site' | 'rank' | 'hash' | 'back' | 'running' | 'healthy'> = {
  presence: 'connected',
  failed: null,
  settled: true,
  affected: false,
  drained: false,
  good: 0,
  attempt: 0,
};
