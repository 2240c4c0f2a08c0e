import { ShoalError } from '@shoal/common';
import type { FastifyInstance } from 'fastify';
import { type AuditLog, outcomeOf } from '../audit/audit.js';

const reasons: readonly string[] = ['csrf-header-missing', 'cross-site-request'];

/** Records requests that are refused for their origin. They never reach a route or the dispatcher. */
export function recordCrossSite(app: FastifyInstance, audit: AuditLog, now: () => number): void {
  app.addHook('onError', async (request, _reply, error) => {
    if (!reasons.includes(ShoalError.from(error).reason)) return;
    const actor = { name: '', door: 'http', address: request.ip } as const;
    const input = { route: `${request.method} ${request.routeOptions.url ?? 'unknown'}` };
    await audit.record({ at: now(), actor, operation: 'authenticate', input, outcome: outcomeOf(error) });
  });
}
