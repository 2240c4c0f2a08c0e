import { messageOf } from '@shoal/common';
import { inPlace } from '../drain/guards.js';
import type { ServiceInForce } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';
import { awaitDisruption } from './await-disruption.js';
import { isDisruptive } from './disruptive-steps.js';
import { uninterrupted } from './drain.js';
import { healthOf } from './gate.js';
import { handOver } from './hand-over.js';

/**
 * Waits for the quorum and hands over, if the rollback will restart a healthy process. An objection is only a warning in
 * the end, because the version that is being undone may be what keeps the other nodes down.
 */
export async function guardRollback(old: ServiceInForce, attempt: AttemptContext): Promise<void> {
  const { host, progress, backgroundUpdates } = attempt;
  const { name } = old;
  if (!(await isDisruptive({ ...old, drain: inPlace }, undefined, host))) return;
  const running = backgroundUpdates?.rendering?.services.find((one) => one.name === name) ?? old;
  if (!(await healthOf(running, host)).healthy) return;
  const warn = (step: string) => (thrown: unknown) =>
    progress.event(name, step, 'warning', `rolling back although ${messageOf(thrown)}`);
  await uninterrupted(() => awaitDisruption(name, attempt, running)).catch(warn('availability'));
  await handOver(name, running.drain ?? {}, 'restart', attempt).catch(warn('hand-over'));
}
