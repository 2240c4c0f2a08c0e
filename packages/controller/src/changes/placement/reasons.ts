import { formatBytes, formatDuration, getOrAdd, listed, type PlanPlacement } from '@shoal/common';
import type { Criterion, Demand, Placed, Stop } from './model.js';

/** How many nodes a sentence names. */
const named = 3;

const chosenBy: Readonly<Record<Criterion, string>> = {
  only: 'the last free node',
  site: 'its location has the fewest instances',
  uptime: 'other free nodes have only just come online',
  services: 'it runs the fewest services',
  memory: 'it has the most unreserved memory',
  name: 'the first of equally good nodes',
};

function whyNot(why: Stop['why'], { memoryBytes, moveAfterMs }: Demand): string {
  switch (why.kind) {
    case 'surplus':
      return 'the count is lower';
    case 'gone':
      return `down for more than ${formatDuration(moveAfterMs)}`;
    case 'spread':
      return 'its location has too many instances';
    case 'not-allowed':
      return 'not among `nodes`';
    case 'port':
      return `service ${why.service} uses port ${why.port}`;
    case 'memory':
      return `less than ${formatBytes(memoryBytes)} of unreserved memory`;
    case 'failed':
      return 'an instance failed to start';
    case 'returned':
      return 'online for too short a time';
    case 'drained':
      return 'drained';
    case 'outdated':
      return 'waiting for shoal upgrade';
    case 'offline':
    case 'missing':
      return 'offline';
  }
}

/** A placement as plans show it. */
export function placementView(placed: Placed, demand: Demand): PlanPlacement {
  const { service, count, nodes, starts, stops } = placed;
  const changes = [
    ...starts.map(({ node, by }) => ({ node, action: 'start' as const, reason: chosenBy[by] })),
    ...stops.map(({ node, why }) => ({ node, action: 'stop' as const, reason: whyNot(why, demand) })),
  ];
  return { service, count, nodes, changes };
}

/** Why a service lacks instances; undefined if it doesn't. */
export function shortageText(
  { count, nodes, stranded, refusals }: Placed,
  demand: Demand,
): string | undefined {
  const live = nodes.length - stranded.length;
  if (live >= count) return undefined;
  const groups = new Map<string, string[]>();
  for (const { node, why } of [
    ...stranded.map((node) => ({ node, why: { kind: 'gone' as const } })),
    // Nodes that could have an instance come first, because the list may be cut.
    ...refusals.filter(({ why }) => why.kind !== 'not-allowed'),
    ...refusals.filter(({ why }) => why.kind === 'not-allowed'),
  ]) {
    const reason = whyNot(why, demand);
    getOrAdd(groups, reason, () => []).push(node);
  }
  const reasons = [...groups].map(([reason, group]) => `${listed(group, named)}: ${reason}`);
  const why =
    reasons.length === 0 ? 'A node runs at most one, and there are no other nodes' : listed(reasons, 6, '; ');
  return `only ${live} of ${count} instances have a node. ${why}`;
}

/** The changes in one line: `moves api from a (down for more than 2m) to c`. */
export function movesText(views: readonly PlanPlacement[]): string {
  const texts = views
    .filter(({ changes }) => changes.length > 0)
    .map(({ service, changes }) => {
      const starts = changes.filter(({ action }) => action === 'start').map(({ node }) => node);
      const stops = changes
        .filter(({ action }) => action === 'stop')
        .map(({ node, reason }) => `${node} (${reason})`);
      if (stops.length === 0) return `starts ${service} on ${listed(starts, named)}`;
      if (starts.length === 0) return `stops ${service} on ${listed(stops, named)}`;
      return `moves ${service} from ${listed(stops, named)} to ${listed(starts, named)}`;
    });
  return listed(texts, 5, '; ');
}
