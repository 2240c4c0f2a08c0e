import { grpcStatusOf } from '@shoal/common';
import { leastWait } from './body-of-line.js';
import type { LoggedRequest } from './request-of-line.js';

/** The fields of a log line that show how a gRPC call ended. Absent: it doesn't log them. */
export interface LoggedCall {
  /** A code, or `none` if the call ended without one. Empty or `-`: the proxy didn't look for it. */
  readonly grpcStatus?: string | undefined;
  /** See `LoggedBody`. */
  readonly ended?: string | undefined;
  readonly completed?: string | undefined;
}

/** Whether a proxy has looked for the status of this request, because it is a gRPC call. */
export function isInspected(grpcStatus: string | undefined): grpcStatus is string {
  return grpcStatus !== undefined && grpcStatus !== '' && grpcStatus !== '-';
}

/** A request that is a gRPC call, with the HTTP status that its result counts as. */
export function asGrpcCall(
  request: LoggedRequest,
  { grpcStatus, ended, completed }: LoggedCall,
): LoggedRequest {
  const call = { ...request, isGrpc: true };
  if (request.status !== 200) return call;
  if (!isInspected(grpcStatus)) return { ...call, hasUnknownStatus: true };
  // nginx credits the last backend with the 200 too.
  const backendStatus = request.backendStatus?.replace(/\d+$/, '');
  if (grpcStatus !== 'none')
    return { ...call, status: grpcStatusOf(grpcStatus).status, backendStatus, body: 'other' };
  const hasLeft = /^[Cc]/.test(ended ?? '');
  if (!hasLeft && (ended !== undefined || completed === 'OK')) return { ...call, status: 502, backendStatus };
  // nginx logs a client that cancels exactly like a backend that resets the stream.
  const body = (request.seconds ?? 0) >= leastWait ? 'abandoned' : undefined;
  return { ...call, body, hasUnknownStatus: !hasLeft };
}
