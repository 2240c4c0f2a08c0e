import { isDeepStrictEqual } from 'node:util';
import type { ManifestService } from '@shoal/common';
import type { ObservedNode, PrimaryChange } from './observed-node.js';
import type { MeasuredState } from './report.js';

/** Smaller than any other difference between ranks. */
const afterEquals = 0.1;

/** Undefined: the change from `back` to `next` touches no service of which the node is the primary. */
export function primaryChange(
  next: readonly ManifestService[],
  back: readonly ManifestService[],
  measured: Pick<MeasuredState, 'services'> | null | undefined,
): PrimaryChange | undefined {
  const own = measured?.services.filter(({ primary }) => primary).map(({ service }) => service) ?? [];
  if (own.length === 0) return undefined;
  const changed = next.filter((service) => !back.some((old) => isDeepStrictEqual(old, service)));
  const peers = changed.flatMap(({ name, peers = [] }) => (own.includes(name) ? peers : []));
  if (peers.length === 0) return undefined;
  const isShared = ({ name, peers = [] }: ManifestService): boolean =>
    peers.length > 1 && back.some((old) => old.name === name);
  return { peers, onlyShared: changed.every(isShared) };
}

/**
 * Ranks each primary after its replicas, so that it hands over only once. It keeps its place before nodes that may need
 * it: those that wait for its other services, or for the first node of its own.
 */
export function withPrimariesLast(nodes: ReadonlyMap<string, ObservedNode>): Map<string, ObservedNode> {
  const ranked = new Map(nodes);
  for (const [name, node] of nodes) {
    if (node.primary === undefined || !node.healthy) continue;
    const { peers, onlyShared } = node.primary;
    const ranks = peers.flatMap((peer) => (peer === name ? [] : (nodes.get(peer)?.rank ?? [])));
    const first = Math.min(...ranks);
    const isAwaited = [...nodes].some(
      ([other, { rank, hash, back }]) =>
        !peers.includes(other) && hash !== back && rank > node.rank && rank <= first,
    );
    const rank = onlyShared && !isAwaited ? Math.max(node.rank, ...ranks) : node.rank;
    ranked.set(name, { ...node, rank: rank + afterEquals });
  }
  return ranked;
}
