import type { TopologyVertex, TopologyView } from '@shoal/common';
import { type GroupedMap, groupMap } from './grouping.js';
import { findVertices, pathsThrough } from './paths.js';

/** What the user wants to see. Each part narrows the ones before it. */
export interface MapFilter {
  /** Only the paths through this service. */
  readonly service?: string | undefined;
  readonly search: string;
  /** The ids of the cards that were opened, each inside the previous one. */
  readonly groups: readonly string[];
}

/** The part of the map that a filter selects. */
export interface Selection {
  readonly map: GroupedMap;
  /** What the filter names, without the paths through it. */
  readonly chosen: readonly TopologyVertex[];
  /** For the table. */
  readonly rows: readonly TopologyVertex[];
  /** The open group has too many members for a picture. */
  readonly needsTable: boolean;
}

const mostUngrouped = 10;

/** Applies a filter. A group that no longer exists is ignored. */
export function select(whole: TopologyView, { service, search, groups }: MapFilter): Selection {
  let view = whole;
  let chosen: readonly TopologyVertex[] = [];
  const choose = (vertices: readonly TopologyVertex[]) => {
    chosen = vertices;
    view = pathsThrough(view, vertices);
    return vertices;
  };
  const grouped = () => groupMap(view, chosen.length > mostUngrouped ? [] : chosen);
  if (service !== undefined) choose(view.vertices.filter(({ id }) => id === `service:${service}`));
  let rows = search.trim() === '' ? view.vertices : choose(findVertices(view, search));
  let needsTable = false;
  for (const group of groups) {
    const card = grouped().cards.find(({ members }) => members.some(({ id }) => id === group));
    if (card === undefined) break;
    rows = choose(card.members);
    needsTable = rows.length > mostUngrouped;
  }
  return { map: grouped(), chosen, rows, needsTable };
}
