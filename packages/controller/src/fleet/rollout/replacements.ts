import { type NodePlace, runsOn, type Spec } from '@shoal/common';
import type { InstanceChange } from '../nodes/observed-node.js';
import { skippedWord } from './node-names.js';
import type { Observation, RolloutNode, RolloutState } from './state.js';

/** By node: the services with a count that start or stop there. */
export function instanceChanges(
  before: Spec['services'],
  after: Spec['services'],
  places: readonly NodePlace[],
): Map<string, InstanceChange> {
  const counted = Object.entries(after).flatMap(([name, next]) => {
    const old = Object.hasOwn(before, name) ? before[name] : undefined;
    return old === undefined || next.count === undefined ? [] : [{ name, old, next }];
  });
  const changes = new Map<string, InstanceChange>();
  for (const place of counted.length === 0 ? [] : places) {
    const changed = counted.filter(({ old, next }) => runsOn(old, place) !== runsOn(next, place));
    const names = (runs: boolean) =>
      changed.filter(({ next }) => runsOn(next, place) === runs).map(({ name }) => name);
    if (changed.length > 0) changes.set(place.name, { starts: names(true), stops: names(false) });
  }
  return changes;
}

/**
 * Returns a function that finds, among `candidates`, a node whose new instance should run before a given node stops
 * its own. Nodes that also stop an instance don't count, because two of them could wait for each other.
 */
export function replacementAmong(
  candidates: readonly RolloutNode[],
  nodes: Observation['nodes'],
): (node: string) => string | undefined {
  const byService = new Map<string, string>();
  for (const { node } of candidates) {
    const change = nodes.get(node)?.instances;
    if (change?.stops.length === 0) for (const service of change.starts) byService.set(service, node);
  }
  return (node) => nodes.get(node)?.instances?.stops.flatMap((service) => byService.get(service) ?? [])[0];
}

/** Why the rollout must fail: skipping a node would stop an instance without its replacement. */
export function lostReplacement(state: RolloutState, { nodes }: Observation): string | undefined {
  const offline = state.nodes.filter(({ status }) => status === 'offline');
  if (offline.length === 0 || state.status === 'paused') return undefined;
  const replacementOf = replacementAmong(offline, nodes);
  for (const { node, status } of state.nodes) {
    const replacement = status === 'pending' ? replacementOf(node) : undefined;
    if (replacement !== undefined)
      return `${replacement} is ${skippedWord(offline.filter((one) => one.node === replacement))}, and should replace an instance on ${node}`;
  }
  return undefined;
}
