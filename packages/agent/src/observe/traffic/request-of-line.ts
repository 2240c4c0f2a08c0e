import {
  type BodyKind,
  type ParserName,
  parseLine,
  type TrafficFields,
  timeNames,
  timeOfMembers,
} from '@shoal/common';
import { bodyKindOf } from './body-of-line.js';
import { JsonMemberReader } from './json-member-reader.js';

/** A request from a line of an access log. Texts are as in the log. */
export interface LoggedRequest {
  /** When it was answered, milliseconds since the epoch; undefined if unknown. */
  readonly at?: number | undefined;
  readonly status: number;
  readonly seconds?: number | undefined;
  /** It waited for its backend's restart. */
  readonly isHeld?: boolean;
  /** It was rejected because of the lease's limit. */
  readonly isRefused: boolean;
  /** It got a load balancer's maintenance page. */
  readonly isMaintenance?: boolean;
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

const jsonReaders = new WeakMap<TrafficFields, JsonMemberReader>();

function jsonReaderOf(fields: TrafficFields): JsonMemberReader {
  let reader = jsonReaders.get(fields);
  if (reader === undefined) {
    reader = new JsonMemberReader([...timeNames, ...memberNames(fields)]);
    jsonReaders.set(fields, reader);
  }
  return reader;
}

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
  ] = values;
  const code = numberOf(status);
  if (code === undefined || code < 100 || code > 599) return undefined;
  // The wait of a request that was held during a restart says nothing about the backend.
  const isHeld = numberOf(held) !== undefined;
  const took = isHeld ? undefined : numberOf(seconds);
  // HAProxy logs 400 or 503 for a client that left before the answer began, where nginx logs 499.
  const answered = ended === 'CH' || ended === 'CC' || ended === 'CQ' ? 499 : code;
  const received = textOf(upstreamBytes);
  return {
    at,
    status: answered,
    seconds: took === undefined || took < 0 ? undefined : took,
    isHeld,
    isRefused: refused === refusedWord,
    isMaintenance: refused === 'maintenance',
    method: textOf(method),
    host: textOf(host),
    path: textOf(path),
    backend: textOf(backend),
    backendStatus: textOf(backendStatus),
    backendSeconds: textOf(upstreamDuration),
    isRedispatched: textOf(retries)?.startsWith('+') === true,
    client: textOf(client),
    body:
      typeof contentType === 'string'
        ? bodyKindOf({
            method: textOf(method),
            status: answered,
            seconds: took,
            contentType,
            ended: textOf(ended),
            announced: numberOf(contentLength),
            received: numberOf(received?.slice(received.lastIndexOf(' ') + 1)),
            sent: numberOf(bytes),
            completed: textOf(completed),
          })
        : undefined,
  };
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
