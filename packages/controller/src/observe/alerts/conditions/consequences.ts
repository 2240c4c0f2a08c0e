import type { Condition } from '../../../records/feature/condition.js';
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
  const consequences = new Set<Condition>();
  for (const codes of groups) {
    const group = conditions.filter(({ code }) => codes.some((one) => one === code));
    const explained = new Set<string>();
    let found = group.filter(({ backendNodes }) => backendNodes === undefined);
    while (found.length > 0) {
      for (const { code, nodes } of found)
        if (code !== 'backend-down') for (const node of nodes) explained.add(node);
      found = group.filter(
        (condition) =>
          !consequences.has(condition) && condition.backendNodes?.every((node) => explained.has(node)),
      );
      for (const condition of found) consequences.add(condition);
    }
  }
  return consequences;
}
