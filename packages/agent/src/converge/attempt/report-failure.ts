import { Interrupted, Superseded } from '../context/signals.js';
import type { RenderedService } from '../model/rendered.js';
import { StepFailed } from '../model/step-failed.js';
import type { AttemptContext } from './attempt-context.js';

/** Reports a step's failure, and returns the error to throw. If the agent itself ended the command, the step hasn't failed. */
export function reportFailure(
  service: Pick<RenderedService, 'name'>,
  step: string,
  thrown: unknown,
  { signals, progress }: Pick<AttemptContext, 'signals' | 'progress'>,
): Error {
  if (thrown instanceof Interrupted || signals.ending.aborted) return new Interrupted();
  if (thrown instanceof Superseded) return thrown;
  const error = StepFailed.of(service.name, step, thrown);
  const { failure } = error;
  progress.event(failure.service, failure.step, 'failed', error.message, {
    parts: [...(failure.parts ?? [])],
  });
  return error;
}
