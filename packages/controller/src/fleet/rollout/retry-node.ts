import { setTimeout as pause } from 'node:timers/promises';
import type { SerialQueue } from '@shoal/common';
import { isSettled } from '../nodes/report.js';
import { lastAttempt } from '../nodes/service-targets.js';
import type { TargetSources } from './keep-targets.js';
import type { Rollouts } from './rollouts.js';

/** How long the node has to report its new attempt, ms. */
const reportMs = 8000;

/**
 * Offers its target again to a node that joined after the newest rollout and failed; other nodes are left to
 * that rollout. Resolves with whether it did, once the node's state no longer shows the old attempt.
 */
export async function retryNode(
  name: string,
  {
    nodes,
    targets,
    rollouts,
    queue,
  }: TargetSources & { readonly rollouts: Rollouts; readonly queue: SerialQueue },
  isStopped: () => boolean,
): Promise<boolean> {
  const failsBefore = (attempt: number): boolean => {
    const measured = nodes.measured(name);
    return !!measured?.failed && isSettled(measured) && (measured.failed.attempt ?? 0) < attempt;
  };
  const attempt = await queue.run(async () => {
    const target = targets.get(name);
    if (
      target === undefined ||
      [...rollouts.running, rollouts.newest].some((one) => one?.nodes.some(({ node }) => node === name))
    )
      return undefined;
    if (!failsBefore(Number.POSITIVE_INFINITY)) return undefined;
    // A host that was a node before may have counted further than its new target.
    const next = Math.max(lastAttempt(target), nodes.measured(name)?.failed?.attempt ?? 0) + 1;
    await rollouts.setTargets([{ undo: false, ...target, attempt: next }]);
    return next;
  });
  if (attempt === undefined) return false;
  const deadline = performance.now() + reportMs;
  while (failsBefore(attempt) && !isStopped() && performance.now() < deadline) await pause(50);
  return true;
}
