import type { RetryView } from '@shoal/common';
import type { ObservedNode } from '../nodes/observed-node.js';
import { isInProgress, type RolloutNode, type RolloutState } from './state.js';

/** How long a node can retry a temporary problem before it has failed, ms. */
const maxRetryingMs = 30 * 60_000;

/**
 * Records that a node in progress is retrying, and extends its deadline: waiting for a lock or a server
 * doesn't count against it for up to half an hour. Returns the same node if nothing changed.
 */
export function keepRetrying(
  node: RolloutNode,
  { retry }: Pick<ObservedNode, 'retry'>,
  { at, nodeDeadlineMs }: { readonly at: number; readonly nodeDeadlineMs: number },
): RolloutNode {
  if (retry === undefined) {
    if (node.retry === undefined) return node;
    const { retry: _, ...rest } = node;
    return rest;
  }
  const until = node.retry?.until ?? at + maxRetryingMs;
  const isDue = node.deadlineAt !== null && at >= node.deadlineAt && at < until;
  if (!isDue && isSame(node.retry, retry)) return node;
  const deadlineAt = isDue ? Math.min(at + nodeDeadlineMs, until) : node.deadlineAt;
  return { ...node, deadlineAt, retry: { ...retry, until } };
}

/** Whether all that the rollout does now is to retry temporary problems. */
export function onlyRetries({ status, nodes }: RolloutState): boolean {
  if (status !== 'running' && status !== 'undoing') return false;
  const busy = nodes.filter(isInProgress);
  return busy.length > 0 && busy.every(({ retry }) => retry !== undefined);
}

function isSame(known: RetryView | undefined, retry: RetryView): boolean {
  return known?.attempt === retry.attempt && known.message === retry.message && known.nextAt === retry.nextAt;
}
