import type { ObservedNode } from '../nodes/observed-node.js';
import type { RolloutNode } from './state.js';

/**
 * Extends a deadline that is due, once, by the time that the node's services may take to prepare, stop and start. The
 * extension ends if the node goes offline. Returns the same node if nothing changed.
 */
export function withExtraTime(
  node: RolloutNode,
  { extraTimeMs, presence, retry }: Pick<ObservedNode, 'extraTimeMs' | 'presence' | 'retry'>,
  at: number,
): RolloutNode {
  const { deadlineAt, extendedTo } = node;
  if (deadlineAt === null || extraTimeMs === undefined) return node;
  const until = (time: number) => ({ ...node, deadlineAt: time, extendedTo: time });
  if (deadlineAt === extendedTo) return presence === 'offline' && at < deadlineAt ? until(at) : node;
  return at < deadlineAt || presence === 'offline' || retry !== undefined
    ? node
    : until(deadlineAt + extraTimeMs);
}
