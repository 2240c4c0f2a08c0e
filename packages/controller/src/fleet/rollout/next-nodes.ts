import type { RolloutNode, RolloutState } from './state.js';

/**
 * The nodes whose turn is next, once all nodes in progress are past their steps (`isJudged`). So no more nodes fetch at
 * the same time than the rollout changes at once. A canary keeps the change from all others until it is promoted.
 */
export function nextNodes(
  { status, policy, promoted, nodes, bound }: RolloutState,
  isJudged: (node: string) => boolean,
): RolloutNode[] {
  if (status !== 'running' || (policy.strategy === 'canary' && !promoted)) return [];
  const offered = nodes.filter((node) => node.status === 'offered');
  if (offered.length === 0 || !offered.every(({ node }) => isJudged(node))) return [];
  return nodes
    .filter((node) => node.status === 'pending' && node.batch > 0)
    .sort((one, other) => one.batch - other.batch)
    .slice(0, bound);
}
