import type { NodeView } from '@shoal/common';
import { nodeVerdict } from '@shoal/common/words';
import { compareNames } from './names.js';

/** How urgent each status is, most urgent first. */
export const nodeUrgency: readonly NodeView['status'][] = [
  'down',
  'unhealthy',
  'unreachable',
  'failed',
  'behind',
  'drifted',
  'converging',
  'new',
  'ok',
];

/** Statuses that need nobody's attention. */
const calm: ReadonlySet<NodeView['status']> = new Set(['converging', 'new', 'ok']);

/** Which nodes to list. An empty value matches everything. */
export interface NodeFilter {
  /** Words that all have to be in the node's name, address, site or services. */
  readonly search: string;
  readonly site: string;
  readonly service: string;
  readonly status: string;
}

/** The nodes that match a filter. */
export function filterNodes(nodes: readonly NodeView[], filter: NodeFilter): readonly NodeView[] {
  const words = filter.search
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '');
  return nodes.filter((node) => {
    const { name, address, site, services } = node;
    const names = services.map(({ service }) => service);
    if (filter.site !== '' && filter.site !== site) return false;
    if (filter.service !== '' && !names.includes(filter.service)) return false;
    if (filter.status !== '' && filter.status !== nodeVerdict(node)) return false;
    const text = [name, address, site, ...names].join('\n').toLowerCase();
    return words.every((word) => text.includes(word));
  });
}

/** Nodes that are listed together. */
export interface NodeGroup {
  /** Missing if there is only one group. */
  readonly heading?: string;
  readonly rows: readonly NodeView[];
}

/** Nodes that need attention first, then one group for each site. */
export function groupNodes(nodes: readonly NodeView[]): readonly NodeGroup[] {
  const sorted = nodes.toSorted(
    (a, b) =>
      nodeUrgency.indexOf(nodeVerdict(a)) - nodeUrgency.indexOf(nodeVerdict(b)) ||
      compareNames(a.name, b.name),
  );
  const sites = new Set(nodes.map(({ site }) => site));
  if (sites.size < 2) return [{ rows: sorted }];
  const urgent = sorted.filter((node) => !calm.has(nodeVerdict(node)));
  const groups = [...sites].sort(compareNames).map((site) => {
    const rows = sorted.filter((node) => node.site === site && calm.has(nodeVerdict(node)));
    return { heading: `${site} (${rows.length})`, rows };
  });
  return [{ heading: `Needs attention (${urgent.length})`, rows: urgent }, ...groups].filter(
    ({ rows }) => rows.length > 0,
  );
}

/** The first rows of all groups together. */
export function firstRows(groups: readonly NodeGroup[], most: number): readonly NodeGroup[] {
  let left = most;
  return groups.flatMap((group) => {
    const rows = group.rows.slice(0, left);
    left -= rows.length;
    return rows.length === 0 ? [] : [{ ...group, rows }];
  });
}
