import type { FastifyRequest } from 'fastify';
import { type AuditLog, outcomeOf } from './audit.js';

/** Where refusals are recorded. */
export interface RefusalDeps {
  readonly audit: Pick<AuditLog, 'record'>;
  readonly now: () => number;
}

/** Records a request that was refused before its caller was known: its route, because the URL could hold a secret. */
export async function recordRefusal(
  request: FastifyRequest,
  error: unknown,
  { audit, now }: RefusalDeps,
): Promise<void> {
  const { ip, method, routeOptions } = request;
  if (routeOptions.url === undefined) return;
  const actor = { name: '', door: 'http', address: ip } as const;
  const input = { route: `${method} ${routeOptions.url}` };
  await audit.record({ at: now(), actor, operation: 'authenticate', input, outcome: outcomeOf(error) });
}
