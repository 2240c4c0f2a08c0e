import { StepError } from '../../host/step-error.js';
import { attemptSignals, Interrupted, Superseded } from '../context/signals.js';
import type { Failure, ServiceInForce } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';
import { passGate } from './gate.js';
import { rehearseRestored } from './rehearse.js';

/** A service that has its previous files again, and should run. */
export interface RestoredService {
  readonly service: ServiceInForce;
  /** Its process was started or reloaded. */
  readonly isReloaded: boolean;
  /** The result of the gate that ended its drain; absent: there was none. */
  readonly gate?: 'passed' | StepError;
}

/** How long a process that the rollback didn't touch may be unhealthy, milliseconds. It has nothing to load. */
const untouchedDeadlineMs = 3000;

/**
 * Checks restored services like changed ones: by their health, and by the rehearsal's requests. Resolves with the first
 * that doesn't work. `replaced` ends the check, because the next manifest may be the repair. Throws Interrupted.
 */
export async function verifyRollback(
  restored: readonly RestoredService[],
  attempt: AttemptContext,
  replaced: AbortSignal,
): Promise<Failure['rollbackFailure']> {
  const checking = { ...attempt, signals: attemptSignals(attempt.signals, replaced) };
  const results = await Promise.allSettled(restored.map((one) => verify(one, checking)));
  let first: Failure['rollbackFailure'];
  for (const [index, { service }] of restored.entries()) {
    const result = results[index];
    if (result?.status !== 'rejected') continue;
    if (result.reason instanceof Interrupted) throw result.reason;
    if (result.reason instanceof Superseded) {
      attempt.progress.event(
        service.name,
        'health',
        'output',
        `not checked, because ${result.reason.message}`,
      );
      continue;
    }
    const { message } = StepError.of(result.reason);
    const text = `the previous version is back, but doesn't work: ${message}`;
    attempt.progress.event(service.name, 'health', 'failed', text);
    first ??= { service: service.name, message };
  }
  return first;
}

async function verify(
  { service, isReloaded, gate }: RestoredService,
  attempt: AttemptContext,
): Promise<void> {
  if (gate instanceof StepError) throw gate;
  if (gate === undefined) await passGate(isReloaded ? service : withoutStartTime(service), attempt);
  await rehearseRestored(service.name, attempt);
}

function withoutStartTime(service: ServiceInForce): ServiceInForce {
  const { health } = service;
  if (health === null) return service;
  const deadlineMs = Math.min(health.deadlineMs, untouchedDeadlineMs);
  return { ...service, health: { ...health, healthyForMs: 0, deadlineMs } };
}
