import type { PlanPlacement } from '../api/views/revision-views.js';
import { getOrAdd } from '../base/maps.js';
import { listed } from '../base/text/listed.js';

/** Instances that start or stop for the same reason. */
export interface PlacementRow {
  readonly action: 'start' | 'stop';
  /** The first names. */
  readonly nodes: string;
  readonly reason: string;
}

/** The changes of a placement, in a few rows however many nodes it has. */
export function placementRows({ changes }: PlanPlacement): PlacementRow[] {
  const groups = new Map<string, Omit<PlacementRow, 'nodes'> & { readonly names: string[] }>();
  for (const { node, action, reason } of changes) {
    getOrAdd(groups, `${action} ${reason}`, () => ({ action, reason, names: [] })).names.push(node);
  }
  return [...groups.values()].map(({ names, ...row }) => ({ ...row, nodes: listed(names.sort(), 10) }));
}
