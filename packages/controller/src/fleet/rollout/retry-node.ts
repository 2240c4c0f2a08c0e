import { setTimeout as pause } from 'node:timers/promises';
import { isRolloutEnded, type SerialQueue } from '@shoal/common';
import { isSettled } from '../nodes/report.js';
import type { KeepTargetsDeps } from './keep-targets.js';
import type { Rollouts } from './rollouts.js';
import type { RolloutState } from './state.js';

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
  }: KeepTargetsDeps & { readonly rollouts: Rollouts; readonly queue: SerialQueue },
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
      rollouts.current.some((one) => isInCharge(one, name, rollouts.versions.latest))
    )
      return undefined;
    if (!failsBefore(Number.POSITIVE_INFINITY)) return undefined;
    // A host that was a node before may have counted further than its new target.
    const next = Math.max(target.attempt, nodes.measured(name)?.failed?.attempt ?? 0) + 1;
    const entries = Object.entries(target.services).map(([service, entry]) => [
      service,
      { ...entry, attempt: next },
    ]);
    await rollouts.setTargets([
      { ...target, services: Object.fromEntries(entries), attempt: next, restAttempt: next },
    ]);
    return next;
  });
  if (attempt === undefined) return false;
  const deadline = performance.now() + reportMs;
  while (failsBefore(attempt) && !isStopped() && performance.now() < deadline) await pause(50);
  return true;
}

function isInCharge({ revision, status, nodes }: RolloutState, name: string, latest: number): boolean {
  return (revision === latest || !isRolloutEnded(status)) && nodes.some(({ node }) => node === name);
}
