import type { NodeReport, ServiceStatus } from '@shoal/common';
import type { Phase } from '../context/progress.js';
import { everyService } from '../drain/drains.js';
import type { Postponed } from '../loop/postponement.js';
import type { ConvergeState } from '../model/state.js';

const names = { converging: 'CONVERGING', gating: 'GATING', undoing: 'UNDOING' } as const;

/** Creates the full report. `offered`: hash of the last offer since the agent started. */
export function buildReport(
  state: ConvergeState,
  now: {
    readonly phase: Phase;
    readonly convergingHash: string;
    readonly offered: string;
    readonly draining: readonly string[];
    /** Number of the last processed offer. */
    readonly attempt: number;
    /** What is waiting for a retry or being retried; undefined if nothing. */
    readonly postponed?: Postponed | undefined;
  },
  services: ServiceStatus[],
): NodeReport {
  const { running, failed } = state;
  const lastFailed = failed !== null && (now.offered === '' || now.offered === failed.hash);
  return {
    full: true,
    runningHash: running?.hash ?? '',
    runningRevision: running?.revision ?? 0,
    failedHash: failed?.hash ?? '',
    failedRevision: failed?.revision ?? 0,
    failedAttempt: failed?.attempt ?? 0,
    attempt: now.attempt,
    failure: failed?.failure ?? null,
    state: now.phase !== 'idle' ? names[now.phase] : lastFailed ? 'FAILED' : 'IDLE',
    services,
    evidence: [...(state.evidence ?? [])],
    convergingHash: now.phase === 'idle' ? '' : now.convergingHash,
    draining: now.draining.includes(everyService)
      ? state.services.map(({ name }) => name)
      : [...now.draining],
    retry: now.postponed === undefined ? null : retryOf(now.postponed),
  };
}

function retryOf({ failure, attempt, nextAt }: Postponed): NonNullable<NodeReport['retry']> {
  const { service, step, message } = failure;
  return { service, step, message, attempt, nextAtMs: nextAt };
}
