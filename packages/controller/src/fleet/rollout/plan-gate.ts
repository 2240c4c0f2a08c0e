import {
  type BlueprintSet,
  gateDefaults,
  type PlanGate,
  parseDuration,
  poolsAmong,
  type RolloutPolicy,
  type Spec,
  serviceGraph,
  type UnwatchedService,
  type WatchedService,
} from '@shoal/common';
import { observationMs } from '../nodes/gate.js';

/** A node that changes, with the services that change and stay on it. */
export interface ChangedNode {
  readonly node: string;
  readonly batch: number;
  readonly services: readonly string[];
}

/** The limits for traffic with their defaults. */
export function planGate({ gate = {} }: RolloutPolicy): PlanGate {
  const { observe, accept: _accept, unverified: _unverified, ...given } = gate;
  const { maxErrorRateIncrease, maxLatencyIncrease, minRequests } = gateDefaults;
  const defaults = { maxErrorRateIncrease, maxLatencyIncrease, minRequests };
  return { observeMs: observe === undefined ? null : parseDuration(observe), ...defaults, ...given };
}

/** Which changed services the gate judges by their traffic, where, and which it can't. */
export function planWatch(
  { services, rollout = {} }: Spec,
  nodes: readonly ChangedNode[],
  blueprints: BlueprintSet,
): { readonly watched: readonly WatchedService[]; readonly unwatched: readonly UnwatchedService[] } {
  const watched: WatchedService[] = [];
  const unwatched: UnwatchedService[] = [];
  if (planGate(rollout).observeMs === 0) return { watched, unwatched };
  const graph = serviceGraph({ spec: { services }, blueprints });
  for (const [service, { blueprint }] of Object.entries(services)) {
    const changed = nodes.filter((node) => node.services.includes(service));
    if (changed.length === 0) continue;
    const { logs = [] } = blueprints.get(blueprint) ?? {};
    const isSeen =
      logs.some(({ traffic }) => traffic !== undefined) ||
      poolsAmong(graph.to(service)).some(({ protocol }) => protocol !== 'tcp');
    if (isSeen) watched.push(...byTime(service, changed, rollout));
    else unwatched.push({ service, why: 'untold' });
  }
  return { watched, unwatched };
}

function byTime(service: string, nodes: readonly ChangedNode[], rollout: RolloutPolicy): WatchedService[] {
  const times = new Map<number, string[]>();
  for (const { node, batch } of nodes) {
    const observeMs = observationMs(rollout, batch);
    times.set(observeMs, [...(times.get(observeMs) ?? []), node]);
  }
  return [...times].map(([observeMs, names]) => ({ service, nodes: names, observeMs }));
}
