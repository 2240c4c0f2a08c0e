import type { Actor } from '../../base/callers/actor.js';
import { outsideScope } from '../../base/callers/outside-scope.js';
import { type AuditLog, outcomeOf } from '../../records/audit/audit.js';

/**
 * Refuses `/metrics` to callers with a scope, and records that.
 * @throws ShoalError `permission_denied`
 */
export async function checkMetricsPermission(actor: Actor, audit: AuditLog, at: number): Promise<void> {
  if (actor.scope === undefined) return;
  const refusal = outsideScope(
    actor,
    '/metrics reports on the whole cluster',
    'For the metrics in your scope: shoal stats',
  );
  await audit.record({ at, actor, operation: 'metrics', input: null, outcome: outcomeOf(refusal) });
  throw refusal;
}
