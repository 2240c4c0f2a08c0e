// Only the numbers: the library's index would load all of gRPC into every command.
import { Status as status } from '@grpc/grpc-js/build/src/constants.js';
import type { ErrorCode } from './shoal-error.js';

interface ErrorStatus {
  readonly grpc: number;
  readonly http: number;
  /** Exit code of the `shoal` command. */
  readonly exit: number;
}

/**
 * The gRPC status, HTTP status and exit code for each error code. docs/reference/cli.md lists the exit codes; 1 is
 * reserved for unexpected errors.
 */
export const errorStatus: Readonly<Record<ErrorCode, ErrorStatus>> = {
  invalid_input: { grpc: status.INVALID_ARGUMENT, http: 400, exit: 2 },
  unauthenticated: { grpc: status.UNAUTHENTICATED, http: 401, exit: 3 },
  permission_denied: { grpc: status.PERMISSION_DENIED, http: 403, exit: 3 },
  not_found: { grpc: status.NOT_FOUND, http: 404, exit: 4 },
  already_exists: { grpc: status.ALREADY_EXISTS, http: 409, exit: 5 },
  conflict: { grpc: status.ABORTED, http: 409, exit: 5 },
  failed_precondition: { grpc: status.FAILED_PRECONDITION, http: 412, exit: 5 },
  resource_exhausted: { grpc: status.RESOURCE_EXHAUSTED, http: 429, exit: 6 },
  unavailable: { grpc: status.UNAVAILABLE, http: 503, exit: 6 },
  deadline_exceeded: { grpc: status.DEADLINE_EXCEEDED, http: 504, exit: 6 },
  step_failed: { grpc: status.UNKNOWN, http: 422, exit: 7 },
  internal: { grpc: status.INTERNAL, http: 500, exit: 1 },
};

/** The error code for a gRPC status that came without a ShoalError. */
export function codeOfGrpcStatus(grpc: number): ErrorCode {
  for (const [code, statuses] of Object.entries(errorStatus)) {
    if (statuses.grpc === grpc) return code as ErrorCode;
  }
  return grpc === status.CANCELLED ? 'unavailable' : 'internal';
}
