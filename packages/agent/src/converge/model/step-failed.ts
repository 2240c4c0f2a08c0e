import { coded, hasCode } from '@shoal/common';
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
    const { message, parts, output, transient } = error;
    this.failure = { service, step, message, parts, output, ...(transient ? { passing: true } : {}) };
  }

  /** Converts an error to StepFailed, unless it already is one. */
  static of(service: string, step: string, thrown: unknown): StepFailed {
    return thrown instanceof StepFailed ? thrown : new StepFailed(service, step, thrown);
  }
}

/** Adds the steps that a rollback couldn't undo, and the service that didn't work after it, to the failure before it. */
export function withFailedRollback(
  failure: Failure,
  steps: readonly StepFailed['failure'][],
  notWorking?: Failure['rollbackFailure'],
): Failure {
  let all: Failure = { ...failure, undone: false };
  for (const [index, one] of steps.entries()) {
    const { service, step, message: detail } = one;
    const text = coded(
      index === 0 ? 'rollback-failed' : 'rollback-also-failed',
      { service, step, detail },
      all,
    );
    all = { ...all, ...(hasCode(one, 'disk-full') ? coded('disk-full', {}, text) : text) };
  }
  if (notWorking === undefined) return all;
  return {
    ...all,
    ...coded('rollback-not-working', { service: notWorking.service, detail: notWorking.message }, all),
  };
}
