import { type ErrorCode, type ErrorReason, ShoalError } from '@shoal/common';

/** Operations report these from their checks, before they act. */
const refusals: readonly string[] = [
  'invalid_input',
  'unauthenticated',
  'permission_denied',
  'not_found',
  'already_exists',
  'conflict',
  'failed_precondition',
  'resource_exhausted',
  'node-not-connected',
] satisfies (ErrorCode | ErrorReason)[];

/** A store or disk can fail at any write of an operation, also after earlier ones succeeded. */
const storageFailure = /^(store|etcd)-|disk-full$/;

/** Whether an operation that failed with this error has surely changed nothing. */
export function changedNothing(thrown: unknown): boolean {
  const { code, reason } = ShoalError.from(thrown);
  return (refusals.includes(code) || refusals.includes(reason)) && !storageFailure.test(reason);
}
