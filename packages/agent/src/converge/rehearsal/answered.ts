import type { RehearsalRequest, Reply } from './send.js';

/** A request to a new service, with its reply. */
export interface Asked {
  readonly question: RehearsalRequest;
  readonly reply: Reply;
}

/**
 * Whether the replies show that a service serves nothing. A 401 or a 404 is an answer. No answer only counts at
 * `httpOrigins`, where load balancers send plain HTTP: elsewhere the service may speak another protocol, or want a
 * client's certificate.
 */
export function servesNothing(asked: readonly Asked[], httpOrigins: readonly string[]): boolean {
  if (asked.some(({ reply: { status } }) => status > 0 && status < 500)) return false;
  return asked.some(({ question, reply }) => reply.status >= 500 || httpOrigins.includes(question.origin));
}
