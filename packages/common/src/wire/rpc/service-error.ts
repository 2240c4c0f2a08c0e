import type { ServiceError } from '@grpc/grpc-js';
import { Status as status } from '@grpc/grpc-js/build/src/constants.js';
import { type Problem, ShoalError, type ShoalErrorJson } from '../../base/errors/shoal-error.js';
import { codeOfGrpcStatus, errorStatus } from '../../base/errors/status.js';
import { loadGrpc } from '../../base/lazy.js';

/** Metadata key for a ShoalError as JSON. */
export const errorMetadataKey: string = 'shoal-error-bin';

/**
 * Size limit for the error's JSON, which must fit into HTTP/2 trailers with other metadata (peers allow at
 * least 8 KiB).
 */
const maxErrorBytes = 6 * 1024;

/** Converts any thrown value to an error that a grpc-js handler can return. The cause isn't sent. */
export function toServiceError(error: unknown): ServiceError {
  const known = ShoalError.from(error);
  const metadata = new (loadGrpc().Metadata)();
  metadata.set(errorMetadataKey, Buffer.from(JSON.stringify(fit(known.toJSON())), 'utf8'));
  const details = known.message.slice(0, 1024);
  return Object.assign(new Error(details), { code: errorStatus[known.code].grpc, details, metadata });
}

/** Converts the error of a grpc-js call: to the ShoalError that the peer sent, or according to the status. */
export function fromServiceError(error: unknown): ShoalError {
  if (ShoalError.is(error)) return error;
  const { code, details, metadata } = (error ?? {}) as Partial<ServiceError>;
  const json = metadata?.get(errorMetadataKey)[0];
  const sent = Buffer.isBuffer(json) ? parseError(json) : undefined;
  if (sent !== undefined) return ShoalError.fromJson(sent);
  if (typeof code !== 'number') return ShoalError.from(error);
  const message = details === undefined || details === '' ? `gRPC status ${code}` : reasonIn(details);
  return new ShoalError(codeOfGrpcStatus(code), message, { cause: error });
}

/** Whether a grpc-js call ended without an answer from the server. */
export function isConnectionFailure(error: unknown): boolean {
  const { code = status.OK, metadata } = error as Partial<ServiceError>;
  const unanswered = [status.UNAVAILABLE, status.CANCELLED, status.INTERNAL, status.DEADLINE_EXCEEDED];
  return unanswered.includes(code) && !metadata?.get(errorMetadataKey).length;
}

/**
 * Extracts the cause from grpc-js's message. It contains "undefined" or "null" if the connection ended before
 * any data.
 */
function reasonIn(details: string): string {
  const found = /Last error: (?:Error: )?(.*?)\. Resolution note:/.exec(details)?.[1];
  if (found === undefined) return details;
  return ['', 'undefined', 'null'].includes(found) ? 'the server closed the connection immediately' : found;
}

/** Shortens the message and drops the last problems until the error fits into the trailers. */
function fit(json: ShoalErrorJson): ShoalErrorJson {
  const size = (value: ShoalErrorJson) => Buffer.byteLength(JSON.stringify(value));
  if (size(json) <= maxErrorBytes) return json;
  const { problems: _, ...bare } = json;
  const problems: Problem[] = [];
  const short = { ...bare, message: json.message.slice(0, 1024) };
  for (const problem of json.problems ?? []) {
    if (size({ ...short, problems: [...problems, problem] }) > maxErrorBytes) break;
    problems.push(problem);
  }
  return problems.length === 0 ? short : { ...short, problems };
}

function parseError(bytes: Buffer): ShoalErrorJson | undefined {
  try {
    const json = JSON.parse(bytes.toString('utf8')) as Partial<ShoalErrorJson>;
    if (json.code === undefined || !(json.code in errorStatus) || typeof json.message !== 'string')
      return undefined;
    return json as ShoalErrorJson;
  } catch {
    return undefined;
  }
}
