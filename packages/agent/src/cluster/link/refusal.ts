import { coded, type NodeReport, type ServiceChangeState, type StepEvent, serviceHash } from '@shoal/common';
import { covers, hashIn, namesIn, type Part, union } from '../../converge/model/part.js';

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
  /** Absent if the manifest isn't trusted. */
  readonly parts?: readonly Part[] | undefined;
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
  const { services } = report.changes ?? {};
  return {
    ...report,
    ...(services && { changes: { services: refuseChanges(services, refusal, failure) } }),
    failedHash: refusal.hash,
    failedRevision: refusal.revision,
    failure,
    failedAttempt: refusal.attempt,
    attempt: refusal.attempt,
    ...(report.state === 'IDLE' ? { state: 'FAILED' as const } : {}),
  };
}

/** Fails the services that the offer would have changed. Running changes and their failures stay as they are. */
function refuseChanges(
  known: readonly ServiceChangeState[],
  { parts = [] }: Refusal,
  failure: NonNullable<NodeReport['failure']>,
): ServiceChangeState[] {
  const names = union(
    known.map(({ service = '' }) => service),
    namesIn(parts[0]?.manifest ?? null),
  );
  return names.map((service) => {
    const absent: ServiceChangeState = { service, runningHash: serviceHash(undefined), state: 'IDLE' };
    const now = known.find((one) => one.service === service) ?? absent;
    const part = parts.find((one) => covers(one, service));
    if (part === undefined || now.state !== 'IDLE') return now;
    const { manifest, revision, attempt = 0 } = part;
    const failedHash = hashIn(manifest, service);
    if (failedHash === now.runningHash || (now.failure && (now.failedAttempt ?? 0) >= attempt)) return now;
    return { ...now, failedHash, failedRevision: revision, failedAttempt: attempt, failure };
  });
}

/** The rejection as an event for everyone who follows the rollout. */
export function refusalEvent(refusal: Refusal, at: number): StepEvent {
  const { revision, hash, message, step } = refusal;
  return { revision, hash, service: '', step, kind: 'failed', text: message, atMs: at };
}
