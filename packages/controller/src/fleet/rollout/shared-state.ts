import type { Observation, RolloutNode, RolloutState } from './state.js';

/**
 * Returns whether a node must wait for another in its batch. The first node of a service with `peers` changes what they
 * share, such as databases and passwords, and nodes of a later rank may need that. `open`: the batch's unfinished nodes.
 */
export function waitsForSharedState(
  state: Pick<RolloutState, 'nodes'>,
  open: readonly RolloutNode[],
  nodes: Observation['nodes'],
): (node: string) => boolean {
  const servicesOf = ({ node }: RolloutNode) => nodes.get(node)?.peerServices ?? [];
  const changed = new Set(state.nodes.filter(({ status }) => status === 'succeeded').flatMap(servicesOf));
  const first = open.filter((node) => servicesOf(node).some((service) => !changed.has(service)));
  const rank = Math.min(...first.map(({ node }) => nodes.get(node)?.rank ?? 0));
  return (node) => {
    const seen = nodes.get(node);
    // The others may be waiting for an unavailable node.
    return seen !== undefined && seen.rank > rank && seen.healthy && !seen.drained && !seen.drainsItself;
  };
}
