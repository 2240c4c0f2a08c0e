import type { OperationInput, OperationOutput, UnaryOperationName } from '@shoal/common';
import { onlyReads } from '@shoal/common/only-reads';
import { ApiError } from './api-error.js';
import { requestJson } from './http.js';
import { route } from './routes.js';

/** Calls an operation of the controller. Throws an ApiError. */
export async function call<N extends UnaryOperationName>(
  name: N,
  input: OperationInput<N>,
  signal?: AbortSignal,
): Promise<OperationOutput<N>> {
  const { method, path, body } = await route(name, input);
  return requestJson<OperationOutput<N>>(method, path, {
    ...(body === undefined ? {} : { body }),
    ...(signal === undefined ? {} : { signal }),
  }).catch((thrown: unknown) => {
    // The controller's own errors have a reason. Others come from the browser or a proxy, which may have given up waiting.
    const isUnanswered = thrown instanceof ApiError && thrown.code === 'unavailable' && !thrown.reason;
    if (!isUnanswered || method === 'GET' || onlyReads(name)) throw thrown;
    throw new ApiError({
      code: 'unavailable',
      reason: 'change-outcome-unknown',
      message: `${thrown.message} The change may have been committed.`,
      hint: 'Before you repeat it, look for it under Revisions or Activity.',
    });
  });
}
