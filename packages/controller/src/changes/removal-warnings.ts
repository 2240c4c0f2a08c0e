import type { Spec } from '@shoal/common';
import { filterOf, rolloutSections } from '@shoal/common';
import type { NodePlace } from '../records/manifests/manifests.js';

/** Why the spec can't be applied without this node. `places`: all nodes, including this one. */
export function removalWarnings(
  spec: Spec,
  { name, site }: NodePlace,
  places: readonly NodePlace[],
): string[] {
  const isLastOfSite = places.every((other) => other.name === name || other.site !== site);
  const lists = (value: unknown, word: string): boolean => Array.isArray(value) && value.includes(word);
  const byName: Record<string, boolean> = {};
  const bySite: Record<string, boolean> = {};
  for (const [path, { canary, order }] of rolloutSections(spec)) {
    byName[`${path.join('.')}.canary.nodes`] = lists(canary?.nodes, name);
    bySite[`${path.join('.')}.order`] = lists(order, site);
  }
  for (const [service, { nodes, perNode = {}, perSite = {} }] of Object.entries(spec.services)) {
    byName[`services.${service}.nodes`] = lists(nodes, name);
    byName[`services.${service}.perNode`] = Object.hasOwn(perNode, name);
    bySite[`services.${service}.nodes`] = filterOf(nodes).site === site && !filterOf(nodes).labels;
    bySite[`services.${service}.perSite`] = Object.hasOwn(perSite, site);
  }
  return [
    ...warning(name, byName, 'with that name'),
    ...(isLastOfSite
      ? warning(`location ${site}, which has no other node,`, bySite, 'in that location')
      : []),
  ];
}

function warning(what: string, isNamedAt: Readonly<Record<string, boolean>>, how: string): string[] {
  const paths = Object.keys(isNamedAt).filter((path) => isNamedAt[path]);
  if (paths.length === 0) return [];
  return [
    `The spec names ${what} in ${paths.join(', ')}. Before the next apply, remove it there, or enroll a host ${how}.`,
  ];
}
