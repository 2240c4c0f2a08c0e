import { plainText } from '../../base/text/plain-text.js';
import type { Answer, Outcome } from './destination.js';

const longestWaitMs = 3_600_000;

/**
 * Whether a status means that the address or the login is wrong. The protocols would drop the data, but it isn't
 * at fault, and an expired token would cost everything that arrives until somebody renews it.
 */
export function isSetupError(status: number): boolean {
  return (status >= 300 && status < 400) || [401, 403, 404, 405, 407].includes(status);
}

/** Whether remote write and Elasticsearch try again after a status. */
export function isTemporary(status: number): boolean {
  return status === 408 || status === 429 || status >= 500;
}

/** The wait that a `Retry-After` header asks for, in seconds or until a date; at most an hour. */
export function retryAfterMs(header: string | undefined, now: number): number {
  const ms = /^\d+$/.test(header ?? '') ? Number(header) * 1000 : Date.parse(header ?? '') - now;
  return ms > 0 ? Math.min(ms, longestWaitMs) : 0;
}

/** What an answer other than 2xx means for the items. Undefined for 2xx. */
export function refusalOf<T>(
  { status, retryAfter, body, redact }: Answer,
  items: readonly T[],
  isRetried: (status: number) => boolean = isTemporary,
): Outcome<T> | undefined {
  if (status >= 200 && status < 300) return undefined;
  // OTLP's errors are protobuf, of which this leaves the message.
  const text = plainText(
    redact(body.toString())
      .slice(0, 1000)
      .replace(/[^ -~]+/g, ' '),
  );
  const reason = `the server answered ${status}${text && `: ${text}`}`;
  if (status === 413) return { isTooLarge: true, reason };
  if (!isRetried(status) && !isSetupError(status)) return { dropped: items.length, reason };
  return {
    retry: items,
    retryAfterMs: retryAfterMs(retryAfter, Date.now()),
    reason,
    ...(status >= 500 && { isServerError: true }),
  };
}
