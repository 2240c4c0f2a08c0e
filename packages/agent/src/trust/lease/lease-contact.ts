import {
  type LeaseState,
  type LeaseStatus,
  type Logger,
  ShoalError,
  type SignedDocument__Output,
} from '@shoal/common';
import type { LeaseKeeper } from './lease-keeper.js';
import type { LeaseTrust } from './verify-lease.js';

/**
 * While a node waits for a lease, it connects at least this often, milliseconds, so that it recovers within
 * ten seconds.
 */
const contactWithinMs = 3000;

/** The longest wait between two connection attempts, milliseconds; undefined: the usual one. */
export function longestWait(state: LeaseState): number | undefined {
  return state === 'expired' || state === 'degraded' ? contactWithinMs : undefined;
}

/** Takes a lease that the controller sent. One that isn't valid is logged, and reported to the controller. */
export async function receiveLease(
  keeper: LeaseKeeper,
  document: SignedDocument__Output,
  trust: LeaseTrust,
  logger: Logger,
): Promise<void> {
  try {
    await keeper.accept(document, trust);
  } catch (thrown) {
    logger.error({ reason: ShoalError.from(thrown).message }, 'a lease was rejected');
  }
}

/** The state of the lease for the controller. */
export function leaseReport({ summary }: LeaseKeeper): LeaseStatus {
  const { state, tier, expiresAt, detail } = summary;
  return { state, tier, expiresAtMs: Math.round(expiresAt ?? 0), detail };
}

/** Why the node accepts no new manifests, for people; undefined if it does. */
export function whyNoManifests({ demands, summary }: LeaseKeeper): string | undefined {
  if (demands.manifests) return undefined;
  return `this node accepts no new revisions without a valid lease (${summary.detail})`;
}
