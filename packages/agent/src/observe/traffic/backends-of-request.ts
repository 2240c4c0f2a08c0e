import { memoizeLast } from '@shoal/common';
import { type LoggedRequest, numberOf } from './request-of-line.js';

/** A request that was passed on to a backend. */
export interface BackendCall {
  /** host:port */
  readonly backend: string;
  /** The backend's answer; 500 or more if there was none. */
  readonly status: number;
  /** The part of the client's wait that this backend caused; undefined if unknown. */
  readonly seconds: number | undefined;
}

/** nginx separates backends that it tried by `, `, and by ` : ` after an internal redirect. */
const separator = /, | : /;
/** More are only in lines that somebody made up. */
const mostCalls = 20;

/** The backends that a request was passed on to, in this order. */
export const backendsOfRequest: typeof parseBackends = memoizeLast(parseBackends);

function parseBackends({
  backend = '',
  backendStatus = '',
  backendSeconds = '',
  isRedispatched,
  status,
  seconds,
}: Omit<LoggedRequest, 'isRefused'>): readonly BackendCall[] {
  if (!separator.test(backend)) {
    const address = addressOf(backend);
    if (address === undefined) return [];
    const answered = statusOf(backendStatus) ?? status;
    return [{ backend: address, status: answered, seconds: isRedispatched ? undefined : seconds }];
  }
  const found = backend.split(separator, mostCalls);
  const statuses = backendStatus.split(separator, mostCalls);
  const waits = backendSeconds.split(separator, mostCalls);
  return found.flatMap((text, index) => {
    const address = addressOf(text);
    if (address === undefined) return [];
    const isLast = index === found.length - 1;
    const answered = statusOf(statuses[index]) ?? (isLast ? status : 502);
    return [{ backend: address, status: answered, seconds: numberOf(waits[index]) }];
  });
}

function statusOf(text: string | undefined): number | undefined {
  return text?.length === 3 && /^\d+$/.test(text) ? Number(text) : undefined;
}

/**
 * Undefined if there was no backend: nginx logs `-` or, if none was available, only the name of the group;
 * HAProxy logs `<NOSRV>` or `-:-`.
 */
function addressOf(text: string): string | undefined {
  if (!text.includes(':') || text.startsWith('-') || text.startsWith('<')) return undefined;
  // HAProxy logs IPv6 addresses without brackets.
  const isBare = text.includes(':', text.indexOf(':') + 1) && /^[0-9a-f:.]+$/i.test(text);
  return isBare ? text.replace(/^(.*):/, '[$1]:') : text;
}
