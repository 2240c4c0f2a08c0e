import {
  type BodyKind,
  jsonObject,
  type ParserName,
  parseLine,
  type TrafficFields,
  timeOfMembers,
} from '@shoal/common';
import { bodyKindOf } from './body-of-line.js';

/** A request from a line of an access log. Texts are as in the log. */
export interface LoggedRequest {
  /** When it was answered, milliseconds since the epoch; undefined if unknown. */
  readonly at?: number | undefined;
  readonly status: number;
  readonly seconds?: number | undefined;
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
  if (parser === 'json') return requestOfJson(line, fields);
  const parsed = parseLine(parser, line, readAt);
  const member = (name: string): unknown => parsed.fields[name];
  return request(parsed.at, fields, member);
}

function requestOfJson(line: string, fields: TrafficFields): LoggedRequest | undefined {
  const members = jsonObject(line);
  if (members === undefined) return undefined;
  return request(timeOfMembers(members), fields, (path) => memberAt(members, path));
}

/** A member by its name or its path: `response.status`. */
function memberAt(members: Readonly<Record<string, unknown>>, path: string): unknown {
  if (Object.hasOwn(members, path)) return members[path];
  if (!path.includes('.')) return undefined;
  let value: unknown = members;
  for (const name of path.split('.')) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return undefined;
    value = (value as Record<string, unknown>)[name];
  }
  return value;
}

function request(
  at: number | undefined,
  fields: TrafficFields,
  member: (name: string) => unknown,
): LoggedRequest | undefined {
  const { status, seconds, refused } = fields;
  const code = numberOf(member(status));
  if (code === undefined || code < 100 || code > 599) return undefined;
  // The wait of a request that was held during a restart says nothing about the backend.
  const isHeld = numberOf(member('held')) !== undefined;
  const took = seconds === undefined || isHeld ? undefined : numberOf(member(seconds));
  const ended = textOf(member('ended'));
  // HAProxy logs 400 or 503 for a client that left before the answer began, where nginx logs 499.
  const answered = ended === 'CH' || ended === 'CC' || ended === 'CQ' ? 499 : code;
  const method = textOf(member('method'));
  const contentType = textOf(member('contentType'));
  return {
    at,
    status: answered,
    seconds: took === undefined || took < 0 ? undefined : took,
    isRefused: refused !== undefined && member(refused) === refusedWord,
    isMaintenance: refused !== undefined && member(refused) === 'maintenance',
    method,
    host: textOf(member('host')),
    path: textOf(member(fields.path ?? 'path')),
    backend: textOf(member(fields.backend ?? 'upstream')),
    backendStatus: textOf(member(fields.backendStatus ?? 'upstreamStatus')),
    backendSeconds: textOf(member('upstreamDuration')),
    isRedispatched: textOf(member('retries'))?.startsWith('+') === true,
    client: textOf(member(fields.client ?? 'client')),
    body:
      contentType === undefined
        ? undefined
        : bodyKindOf({
            method,
            status: answered,
            seconds: took,
            contentType,
            ended,
            announced: numberOf(member('contentLength')),
            received: numberOf(textOf(member('upstreamBytes'))?.split(' ').at(-1)),
            sent: numberOf(member('bytes')),
            completed: textOf(member('completed')),
          }),
  };
}

/** A number, or a text that is one; otherwise undefined. */
export function numberOf(value: unknown): number | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? value : undefined;
  if (typeof value !== 'string' || !/^\d+(\.\d+)?(e[+-]?\d+)?$/i.test(value)) return undefined;
  return Number(value);
}

function textOf(value: unknown): string | undefined {
  if (typeof value === 'number') return String(value);
  return typeof value === 'string' ? value : undefined;
}
