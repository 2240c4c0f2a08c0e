import {
  type BodyKind,
  memoizeByIdentity,
  type ParserName,
  parseLine,
  type TrafficFields,
  timeNames,
  timeOfMembers,
} from '@shoal/common';
import { bodyKindOf, streamKindOf } from './body-of-line.js';
import { asGrpcCall, isInspected } from './grpc-of-line.js';
import { JsonMemberReader } from './json-member-reader.js';

/** A request from a line of an access log. Texts are as in the log. */
export interface LoggedRequest {
  /** When it was answered, milliseconds since the epoch; undefined if unknown. */
  readonly at?: number | undefined;
  /** For a gRPC call, the HTTP status that its result counts as. */
  readonly status: number;
  /** Its latency. A stream has none. */
  readonly seconds?: number | undefined;
  /** How long a stream or WebSocket was open. */
  readonly streamSeconds?: number | undefined;
  /** A gRPC call. Its line doesn't show whether it was a stream. */
  readonly isGrpc?: boolean;
  /** A gRPC call whose line doesn't show whether it failed. */
  readonly hasUnknownStatus?: boolean;
  /** It waited for its backend's restart. */
  readonly isHeld?: boolean;
  /** It was rejected because of the lease's limit. */
  readonly isRefused: boolean;
  /** It got a load balancer's maintenance page. */
  readonly isMaintenance?: boolean;
  readonly consumer?: string | undefined;
  /** It was over a `rateLimit`, or its route doesn't admit its consumer. */
  readonly isTurnedAway?: boolean;
  readonly method?: string | undefined;
  readonly host?: string | undefined;
  readonly path?: string | undefined;
  /** The backend that answered, or a list of all that were tried. */
  readonly backend?: string | undefined;
  /** Status of the backend, or a list. */
  readonly backendStatus?: string | undefined;
  /** Seconds that each backend took, as nginx lists them. */
  readonly backendSeconds?: string | undefined;
  /** HAProxy tried other backends first, which it doesn't log. */
  readonly isRedispatched?: boolean;
  readonly client?: string | undefined;
  readonly body?: BodyKind | undefined;
  /** In the log of a local proxy: the service that was called. */
  readonly service?: string | undefined;
  /** It stands for a TCP connection through a local proxy. */
  readonly isConnection?: boolean;
  /** `RouteHistory` found that its client gave up long after the route's usual time. */
  readonly isHung?: boolean;
  /** `RouteHistory` found that its client may never have finished sending it. */
  readonly isStalledUpload?: boolean;
}

/** Whether a request failed although its status is no 5xx. */
export function isBroken({ body, isHung }: LoggedRequest): boolean {
  return body === 'truncated' || isHung === true;
}

/** The same request, whose duration is no latency. */
export function asStream(request: LoggedRequest): LoggedRequest {
  return { ...request, seconds: undefined, backendSeconds: undefined, streamSeconds: request.seconds };
}

/** Value of the field that marks rejected requests. */
const refusedWord = 'limit';

/**
 * The request in a line; undefined if there is none. JSON isn't parsed as for sending: only the few relevant
 * members are read.
 */
export function requestOfLine(
  parser: ParserName,
  line: string,
  fields: TrafficFields,
  readAt: number,
): LoggedRequest | undefined {
  if (parser !== 'json') {
    const parsed = parseLine(parser, line, readAt);
    return request(
      parsed.at,
      memberNames(fields).map((name) => name && parsed.fields[name]),
    );
  }
  const values = jsonReaderOf(fields).read(line);
  return values && request(timeOfMembers(values), values.slice(timeNames.length));
}

const jsonReaderOf = memoizeByIdentity(
  (fields: TrafficFields) => new JsonMemberReader([...timeNames, ...memberNames(fields)]),
);

/** What counting needs of a line, in the order in which `request` takes it. */
function memberNames(fields: TrafficFields): readonly (string | undefined)[] {
  const { status, seconds, refused, path = 'path', client = 'client' } = fields;
  const { backend = 'upstream', backendStatus = 'upstreamStatus' } = fields;
  return [
    status,
    seconds,
    refused,
    path,
    client,
    backend,
    backendStatus,
    'upstreamDuration',
    'method',
    'host',
    'retries',
    'held',
    'ended',
    'contentType',
    'contentLength',
    'upstreamBytes',
    'bytes',
    'completed',
    'service',
    'grpcStatus',
    'consumer',
  ];
}

function request(at: number | undefined, values: readonly unknown[]): LoggedRequest | undefined {
  const [
    status,
    seconds,
    refused,
    path,
    client,
    backend,
    backendStatus,
    upstreamDuration,
    method,
    host,
    retries,
    held,
    ended,
    contentType,
    contentLength,
    upstreamBytes,
    bytes,
    completed,
    service,
    grpcStatus,
    consumer,
  ] = values;
  const answered = statusOf(status, textOf(ended), textOf(completed));
  if (answered === undefined) return undefined;
  // The wait of a request that was held during a restart says nothing about the backend.
  const isHeld = numberOf(held) !== undefined;
  const took = isHeld ? undefined : numberOf(seconds);
  const type = textOf(contentType);
  const stream = streamKindOf(type ?? '');
  const logged: LoggedRequest = {
    at,
    status: answered,
    seconds: took === undefined || took < 0 ? undefined : took,
    isHeld,
    isRefused: refused === refusedWord,
    isMaintenance: refused === 'maintenance',
    // HAProxy logs a dash for a variable that isn't set.
    ...(typeof consumer === 'string' &&
      /^\w/.test(consumer) && { consumer, isTurnedAway: refused === 'rate' || refused === 'consumer' }),
    method: textOf(method),
    host: textOf(host),
    path: textOf(path),
    backend: textOf(backend),
    // nginx credits a backend with 200 for an answer that isn't HTTP.
    backendStatus: status === '009' ? undefined : textOf(backendStatus),
    backendSeconds: textOf(upstreamDuration),
    isRedispatched: textOf(retries)?.startsWith('+') === true,
    client: textOf(client),
    service: textOf(service),
    body:
      type !== undefined || answered === 499
        ? bodyKindOf({
            method: textOf(method),
            status: answered,
            // nginx receives an upload before it asks a backend, and that time is the client's own.
            seconds: isHeld || upstreamDuration === undefined ? took : lastNumberOf(upstreamDuration),
            contentType: type ?? '',
            ended: textOf(ended),
            announced: numberOf(contentLength),
            received: lastNumberOf(upstreamBytes),
            sent: numberOf(bytes),
            completed: textOf(completed),
          })
        : undefined,
  };
  const code = textOf(grpcStatus);
  if (stream === 'grpc' || isInspected(code))
    return asGrpcCall(logged, { grpcStatus: code, ended: textOf(ended), completed: textOf(completed) });
  return answered === 101 || stream === 'stream' ? asStream(logged) : logged;
}

/** The status to count, with 499 for a client that left before the answer began. Undefined: the line is no request. */
function statusOf(status: unknown, ended?: string, completed?: string): number | undefined {
  const code = status === '-1' ? -1 : numberOf(status);
  if (code === undefined || code > 599) return undefined;
  // HAProxy logs 400 or 503 for those clients.
  if (ended === 'CH' || ended === 'CC' || ended === 'CQ') return 499;
  // A canceled HTTP/2 stream in HAProxy 3.0, and an upload that was canceled before its backend was connected.
  if ((ended === 'CD' && code === 400) || (ended === 'CR' && code === 502)) return 499;
  if (code >= 100) return code;
  // No status was sent. HAProxy logs -1, as for a canceled HTTP/2 stream. In phase R, it had no whole request yet.
  if (ended !== undefined) return /^[Cc]|^.R/.test(ended) ? 499 : 502;
  // nginx logs 000, or 009 if the backend's answer wasn't HTTP.
  if (completed !== undefined) return code === 9 ? 502 : 499;
  return undefined;
}

/** nginx lists a value for each backend that it tried. */
function lastNumberOf(list: unknown): number | undefined {
  return numberOf(typeof list === 'string' ? list.slice(list.lastIndexOf(' ') + 1) : list);
}

/** A number, or a text that is one; otherwise undefined. */
export function numberOf(value: unknown): number | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? value : undefined;
  if (typeof value !== 'string' || value === '') return undefined;
  // Most are short integers, for which this is several times as fast as `Number`.
  let integer = 0;
  for (let index = 0; index < value.length; index += 1) {
    const digit = value.charCodeAt(index) - 0x30;
    if (digit < 0 || digit > 9)
      return index > 0 && /^\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(value) ? Number(value) : undefined;
    integer = 10 * integer + digit;
  }
  return integer;
}

function textOf(value: unknown): string | undefined {
  if (typeof value === 'number') return String(value);
  return typeof value === 'string' ? value : undefined;
}
