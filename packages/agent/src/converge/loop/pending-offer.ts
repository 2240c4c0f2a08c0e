import type { GatePolicy, Manifest } from '@shoal/common';
import type { AttemptBegin } from '../attempt/journal.js';
import type { ConvergeState } from '../model/state.js';

/** An offered manifest that wasn't started yet. */
export interface PendingOffer {
  readonly manifest: Manifest;
  readonly hash: string;
  readonly retryFailed: boolean;
  readonly attempt: number;
  readonly gate?: GatePolicy;
}

/** The offer that an unfinished attempt belongs to. */
export function offerOf({ manifest, hash, attempt = 0, gate }: AttemptBegin): PendingOffer {
  return { manifest, hash, attempt, retryFailed: true, ...(gate === undefined ? {} : { gate }) };
}

/** Content that failed here is only applied again on request. */
export function isRefused({ hash, retryFailed }: PendingOffer, { failed }: ConvergeState): boolean {
  return failed?.hash === hash && !retryFailed;
}

/** Decides whether to `apply` or `ignore` an offer, or only to change the state because it already runs. */
export function effectOf(
  offer: PendingOffer,
  state: ConvergeState,
): 'apply' | 'ignore' | Partial<Pick<ConvergeState, 'running' | 'failed'>> {
  const { hash, attempt, manifest } = offer;
  const { running, failed } = state;
  // An explicit retry of the running manifest also repairs what a failed rollback left behind.
  const isHalfUndone = failed !== null && !failed.failure.undone && attempt > (failed.attempt ?? 0);
  if (running?.hash !== hash || isHalfUndone) return isRefused(offer, state) ? 'ignore' : 'apply';
  const { revision } = manifest;
  // Returning to the running manifest resolves the earlier failure.
  const isResolved = failed !== null && failed.revision < revision;
  if (running.revision === revision && !isResolved) return 'ignore';
  return { running: { hash, revision }, ...(isResolved ? { failed: null } : {}) };
}
