import { getOrAdd } from '@shoal/common';
import type { Condition } from '../../../records/feature/condition.js';
import { traceCauses } from '../../causes/trace-causes.js';
import type { AlertCode } from '../alert-codes.js';

/** Conditions of the same group explain each other. */
const groups: readonly (readonly AlertCode[])[] = [
  ['errors-high', 'backend-down', 'node-down', 'node-unhealthy'],
  ['client-errors-high'],
  ['latency-high'],
];

/**
 * Conditions that only repeat others: requests of a load balancer fail at a node that has an alert of its
 * own. Conditions that would only explain each other are kept.
 */
export function consequencesIn(conditions: readonly Condition[]): ReadonlySet<Condition> {
  return new Set(
    groups.flatMap((codes) =>
      explainedIn(conditions.filter(({ code }) => codes.some((one) => one === code))),
    ),
  );
}

/** A condition depends on the nodes behind it, and a node on its own conditions. The finding is whether it has a known cause. */
function explainedIn(group: readonly Condition[]): Condition[] {
  const byNode = new Map<string, Condition[]>();
  // A load balancer that has lost a backend may still answer well.
  for (const condition of group.filter(({ code }) => code !== 'backend-down'))
    for (const node of condition.nodes) getOrAdd(byNode, node, () => []).push(condition);
  const symptoms = group.filter(({ backendNodes }) => backendNodes !== undefined);
  const hasCause = traceCauses<Condition | string, boolean>(symptoms, {
    dependenciesOf: (place) => (typeof place === 'string' ? byNode.get(place) : place.backendNodes) ?? [],
    judge: (place, behind) =>
      typeof place === 'string'
        ? [...behind.values()].includes(true)
        : (place.backendNodes ?? []).every((node) => behind.get(node)),
  });
  return symptoms.filter((condition) => hasCause.get(condition));
}
