import { type TrafficFields, timeNames, timeOfMembers } from '@shoal/common';
import { JsonMemberReader } from './json-member-reader.js';
import { type LoggedRequest, requestOfLine } from './request-of-line.js';

const connectionReader = new JsonMemberReader(['service', 'ended', ...timeNames]);

/**
 * The call or TCP connection in a line of a local proxy; undefined if there is none. A connection has the status 502 if
 * it reached no instance, and otherwise 200. How it ended says nothing: many programs close with a reset.
 */
export function callOfLine(line: string, fields: TrafficFields, readAt: number): LoggedRequest | undefined {
  // A reader is only fast for one layout, and a proxy can write both kinds of lines.
  if (line.includes(`"${fields.status}":`)) return requestOfLine('json', line, fields, readAt);
  const [service, ended, ...times] = connectionReader.read(line) ?? [];
  if (typeof service !== 'string' || typeof ended !== 'string') return undefined;
  // HAProxy, not the client, ended it before the phase of data.
  const status = /^[^Cc][RQC]/.test(ended) ? 502 : 200;
  return { at: timeOfMembers(times), status, isRefused: false, service, isConnection: true };
}
