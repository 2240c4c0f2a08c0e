import type { Spec } from '@shoal/common';
import { entryOf } from '../../fleet/nodes/service-targets.js';
import {
  isAwaitingTurn,
  isInProgress,
  nodesAwaitingUpgrade,
  type RolloutState,
} from '../../fleet/rollout/state.js';
import type { MaintenanceRequest } from './kind.js';

/** What a run does. */
export type Work = Pick<MaintenanceRequest, 'kind' | 'params'>;

/** Whether a rollout changes the service, one that it needs, or one that needs it. */
export function concerns(
  { services, needs = [] }: RolloutState,
  service: string,
  spec: Spec | undefined,
): boolean {
  const needed = entryOf(spec?.services, service)?.needs ?? [];
  return needs.includes(service) || [service, ...needed].some((name) => services.includes(name));
}

/** Whether a rollout and a run can't change nodes at the same time. */
function conflicts(state: RolloutState, { kind, params }: Work, spec: Spec | undefined): boolean {
  // The rollout of a whole spec also checks and repairs the services that it doesn't change.
  const isWhole = false;
  return kind !== 'service' || isWhole || concerns(state, params['service'] ?? '', spec);
}

/** Whether a run in progress keeps a rollout from changing nodes. The restart of an unrelated service gives way to a rollback. */
export function holdsUp(work: Work, state: RolloutState, spec: Spec | undefined): boolean {
  return conflicts(state, work, spec);
}

/** Whether a run has to wait for a rollout that hasn't ended. */
export function blocks(state: RolloutState, work: Work, spec: Spec | undefined): boolean {
  const { status, nodes, queued, services } = state;
  if (queued) return false;
  const awaitsThis = work.kind === 'upgrade' && nodesAwaitingUpgrade(state).length > 0;
  const isStopped =
    status === 'paused' || status === 'awaiting-promotion' || isAwaitingTurn(state) || awaitsThis;
  if (!isStopped || nodes.some(isInProgress)) return conflicts(state, work, spec);
  // Its services are still being judged, so only work that leaves them running is possible.
  return work.kind === 'service' ? services.includes(work.params['service'] ?? '') : work.kind !== 'upgrade';
}
