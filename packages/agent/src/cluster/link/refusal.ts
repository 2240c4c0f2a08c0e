import { coded, type NodeReport, type StepEvent } from '@shoal/common';

/**
 * An offer that was rejected before it started, because its manifest isn't trusted or the node has no lease.
 */
export interface Refusal {
  readonly hash: string;
  readonly revision: number;
  readonly attempt: number;
  readonly message: string;
  /** Step name in reports, since no step of the manifest was reached: `signature`, `lease`. */
  readonly step: string;
}

/**
 * Adds a rejected offer to the report as the last failure, so that the controller needn't wait for a timeout.
 */
export function withRefusal(report: NodeReport, refusal: Refusal | undefined): NodeReport {
  if (refusal === undefined) return report;
  const failure = {
    service: '',
    step: refusal.step,
    ...coded('offer-refused', { detail: refusal.message }),
    output: '',
    undone: true,
    untouched: true,
  };
  return {
    ...report,
    failedHash: refusal.hash,
    failedRevision: refusal.revision,
    failure,
    failedAttempt: refusal.attempt,
    attempt: refusal.attempt,
    ...(report.state === 'IDLE' ? { state: 'FAILED' as const } : {}),
  };
}

/** The rejection as an event for everyone who follows the rollout. */
export function refusalEvent(refusal: Refusal, at: number): StepEvent {
  const { revision, hash, message, step } = refusal;
  return { revision, hash, service: '', step, kind: 'failed', text: message, atMs: at };
}
