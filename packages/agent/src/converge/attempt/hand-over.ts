import { coded } from '@shoal/common';
import { failureOf, type RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import { guardsOf } from '../drain/guards.js';
import type { RenderedDrain } from '../model/rendered.js';
import { type StepDeps, undoContext } from './step-context.js';

/** Name of the step in events. */
const step = 'hand-over';
const timeoutMs = 120_000;

/**
 * Runs the blueprint's `drain.handOver`, if it has one. Throws StepError with the command's last line if it
 * fails.
 */
export async function handOver(
  service: string,
  { handOver: command }: Pick<RenderedDrain, 'handOver'>,
  change: 'restart' | 'removal',
  attempt: StepDeps,
): Promise<void> {
  if (command === undefined) return;
  const { progress } = attempt;
  progress.event(service, step, 'started', `preparing for the ${change}`);
  const refusal = await handOverRefusal(command, change, undoContext(service, step, attempt).run);
  if (refusal !== undefined) throw refusal;
  progress.event(service, step, 'done', `ready for the ${change}`);
}

/** Runs a command of `drain.handOver`. Undefined: it succeeded. */
export async function handOverRefusal(
  command: readonly string[],
  change: 'restart' | 'removal',
  run: RunCommand,
): Promise<StepError | undefined> {
  const result = await run(command, { timeoutMs, environment: { SHOAL_CHANGE: change } });
  const failure = failureOf(command[0] ?? '', result, timeoutMs);
  if (failure === undefined) return undefined;
  const reason = (result.code === null ? undefined : result.lines.at(-1)) ?? failure;
  return new StepError(coded('hand-over-refused', { change, detail: reason }), result.lines);
}

/** Lets the running guards of a service hand over. */
export async function handOverGuards(
  service: string,
  change: 'restart' | 'removal',
  attempt: StepDeps,
): Promise<void> {
  const { state, supervisor } = attempt.host;
  for (const guard of guardsOf(service, state.current.services)) {
    if ((await supervisor.status(guard.process)).state !== 'running') continue;
    await handOver(guard.name, guard.drain ?? {}, change, attempt);
  }
}
