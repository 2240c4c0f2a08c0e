import { version } from '@shoal/common';
import { isCutOff } from '../../membership/cut-off-tag.js';
import type { TemplateFacts } from '../model/facts.js';
import { peerAvailability } from './peer-availability.js';

/** In a failover, all nodes notice and announce the loss within this time. Milliseconds. */
const leaveAfterMs = 15_000;
/** A link that comes and goes keeps the instance out. Milliseconds. */
const returnAfterMs = 30_000;

/**
 * The other instances of a service. `connected`: one serves, and reaches its primaries. `cut-off`: some serve, but none
 * is known to reach them. `none`: none serves.
 */
export type OtherInstances = 'connected' | 'cut-off' | 'none';

/** Whether an instance is drained because it reaches no primary. */
export interface CutOffState {
  readonly isDrained: boolean;
  /** Since when the opposite has been called for, by `Clock.elapsed`. */
  readonly dueSince?: number;
}

export function otherInstances(
  service: string,
  { members, node }: Pick<TemplateFacts, 'members' | 'node'>,
): OtherInstances {
  const serve = (some: typeof members) => peerAvailability(some, node.name, service) === 'serves';
  // Only a running agent of this version would announce a loss.
  const connected = members.filter(
    ({ tags, isOffline }) => !isOffline && tags['ver'] === version && !isCutOff(tags, service),
  );
  return serve(connected) ? 'connected' : serve(members) ? 'cut-off' : 'none';
}

/** An instance that reaches no primary leaves the pools while another one does. */
export function nextCutOffState(
  { isDrained, dueSince }: CutOffState,
  { isConnected, others }: { readonly isConnected: boolean; readonly others: OtherInstances },
  now: number,
): CutOffState {
  if (others === 'none' || (isConnected && others === 'cut-off')) return { isDrained: false };
  if (others === 'cut-off' || isDrained !== isConnected) return { isDrained };
  const since = dueSince ?? now;
  const isDue = now - since >= (isDrained ? returnAfterMs : leaveAfterMs);
  return isDue ? { isDrained: !isDrained } : { isDrained, dueSince: since };
}
