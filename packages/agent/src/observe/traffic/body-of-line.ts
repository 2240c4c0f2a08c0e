import { type BodyKind, memoizeLast } from '@shoal/common';

/** The fields of a load balancer's log line that describe the body. Absent: it doesn't log them. */
export interface LoggedBody {
  readonly method?: string | undefined;
  readonly status: number;
  readonly seconds?: number | undefined;
  readonly contentType: string;
  /** Bytes: as the backend announced them, as they came from it (nginx), and as they went to the client. */
  readonly announced?: number | undefined;
  readonly received?: number | undefined;
  readonly sent?: number | undefined;
  /** HAProxy's termination state: who ended the request, and in which phase. */
  readonly ended?: string | undefined;
  /** nginx's `$request_completion`. It is also `OK` if the backend broke off. */
  readonly completed?: string | undefined;
}

/** A client that leaves sooner has changed its mind, seconds. */
export const leastWait = 0.4;
/** A client that leaves after so many bytes has canceled a download. */
const downloadBytes = 256 * 1024;
/** The last chunk of a body, which nginx counts. */
const lastChunkBytes = 5;

/** Whether answers of this media type last until one side leaves. */
export function isStream(contentType: string): boolean {
  return /event-stream|x-mixed-replace|ndjson|stream\+json|grpc|^(?:audio|video)\//i.test(contentType);
}

/** `grpc`: a stream or a single call. Undefined: no stream. */
export const streamKindOf: (contentType: string) => 'stream' | 'grpc' | undefined = memoizeLast(
  (contentType: string) => {
    if (!isStream(contentType)) return undefined;
    return contentType.includes('grpc') ? 'grpc' : 'stream';
  },
);

/** What the client got; undefined if that says nothing about the service. */
export function bodyKindOf(logged: LoggedBody): BodyKind | undefined {
  const { method, status, seconds = 0, contentType, announced, received, sent = 0, ended = '' } = logged;
  const hasBody = status >= 200 && status < 204;
  if (status === 204 && method === 'GET') return 'empty';
  if ((!hasBody && status !== 206 && status !== 499) || method === 'HEAD') return undefined;
  // HAProxy was still waiting for the request.
  if (ended[1] === 'R') return undefined;
  const kind = kindOfType(contentType);
  const hasLeft = status === 499 || logged.completed === '' || /^[Cc]/.test(ended);
  const isCut = /^[SsPDKRI][DL]/.test(ended) || (received !== undefined && received < (announced ?? 0));
  // A stream may end at any time, but a video or a part of a file has a length.
  if (kind === undefined || status === 206) return isCut && !hasLeft && announced ? 'truncated' : undefined;
  if (hasLeft) return seconds >= leastWait && sent < downloadBytes ? 'abandoned' : undefined;
  if (isCut) return 'truncated';
  if (announced === undefined ? received === 0 || received === lastChunkBytes : announced === 0)
    return 'empty';
  return kind;
}

const kindOfType = memoizeLast((contentType: string): BodyKind | undefined => {
  if (isStream(contentType)) return undefined;
  if (contentType.includes('html')) return 'html';
  if (contentType.includes('json')) return 'json';
  if (contentType.includes('xml') && !contentType.startsWith('image/')) return 'xml';
  return contentType.startsWith('text/plain') ? 'text' : 'other';
});
