import type { ErrorCode, NoticeAction, Problem, ShoalErrorJson } from '@shoal/common';

/** An error from the controller, or `unavailable` if it can't be reached. */
export class ApiError extends Error {
  readonly code: ErrorCode;
  readonly reason: string | undefined;
  readonly hint: string | undefined;
  readonly problems: readonly Problem[];
  readonly actions: readonly NoticeAction[];

  constructor(json: ShoalErrorJson) {
    super(json.message);
    this.name = 'ApiError';
    this.code = json.code;
    this.reason = json.reason;
    this.hint = json.hint;
    this.problems = json.problems ?? [];
    this.actions = json.actions ?? [];
  }

  /** Converts anything thrown to an ApiError. */
  static from(thrown: unknown): ApiError {
    if (thrown instanceof ApiError) return thrown;
    const message = thrown instanceof Error ? thrown.message : String(thrown);
    return new ApiError({ code: 'internal', message });
  }
}

/** The error for a request without a response. */
export function unreachable(): ApiError {
  return new ApiError({
    code: 'unavailable',
    message: 'The controller can’t be reached.',
    hint: 'Services on the nodes keep running. Check that the controller is running, then try again.',
  });
}

/**
 * The error in a response without a 2xx status: `{error: {code, message, hint, problems}}`, or anything that
 * a proxy returned.
 */
export async function errorOf(response: Response): Promise<ApiError> {
  const body: unknown = await response.json().catch(() => undefined);
  const error = typeof body === 'object' && body !== null && 'error' in body ? body.error : undefined;
  if (isErrorJson(error)) return new ApiError(error);
  return new ApiError({
    code: codeOfStatus(response.status),
    message: `The controller returned ${response.status}${response.statusText ? ` ${response.statusText}` : ''}.`,
  });
}

function isErrorJson(value: unknown): value is ShoalErrorJson {
  return (
    typeof value === 'object' &&
    value !== null &&
    'code' in value &&
    typeof value.code === 'string' &&
    'message' in value &&
    typeof value.message === 'string'
  );
}

function codeOfStatus(status: number): ErrorCode {
  if (status === 401) return 'unauthenticated';
  if (status === 403) return 'permission_denied';
  if (status === 404) return 'not_found';
  if (status === 429) return 'resource_exhausted';
  if (status === 502 || status === 503 || status === 504) return 'unavailable';
  return status >= 400 && status < 500 ? 'invalid_input' : 'internal';
}
