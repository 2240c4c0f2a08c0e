import { StepError } from '../../host/step-error.js';
import type { Failure } from './state.js';

/**
 * A failed step, as the node reports it. `health` and `remove` are used for failures outside of the
 * manifest's steps.
 */
export class StepFailed extends Error {
  readonly failure: Omit<Failure, 'undone' | 'untouched' | 'superseded'>;

  constructor(service: string, step: string, cause: unknown) {
    const error = StepError.of(cause);
    super(error.message, { cause });
    this.name = 'StepFailed';
    const { message, output, transient } = error;
    this.failure = { service, step, message, output, ...(transient ? { passing: true } : {}) };
  }

  /** Converts an error to StepFailed, unless it already is one. */
  static of(service: string, step: string, thrown: unknown): StepFailed {
    return thrown instanceof StepFailed ? thrown : new StepFailed(service, step, thrown);
  }
}
