import { hasRole, type ScopeRule, ShoalError } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { outsideScope } from '../../base/callers/outside-scope.js';
import type { AnyOperation } from '../../records/feature/rows.js';

type Row = Pick<AnyOperation, 'role' | 'scope' | 'alsoFor'> & { readonly name: string };

/** What a scope means for an operation. */
export function scopeRuleOf({ name, scope }: Row): ScopeRule {
  return name.startsWith('account.') ? 'personal' : (scope ?? 'refused');
}

/**
 * Checks whether the caller may use an operation at all, whatever its input.
 * @throws ShoalError `permission_denied`
 */
export function checkPermission(row: Row, actor: Actor): void {
  const { name, role, scope, credential } = actor;
  if (row.alsoFor?.(actor)) return;
  if (!hasRole(role, row.role)) {
    throw new ShoalError(
      'role-insufficient',
      `This requires the role ${row.role}; ${name} has the role ${role}`,
    );
  }
  const rule = scopeRuleOf(row);
  if (rule === 'personal' && credential !== undefined && credential.kind !== 'session') {
    const used = credential.kind === 'token' ? 'An API token' : 'admin-credentials.json';
    throw new ShoalError('people-only', `This is about a person's own account. ${used} has none`, {
      hint: 'Log in as a user: shoal login',
    });
  }
  if (rule === 'refused' && scope !== undefined) throw outsideScope(actor, 'this concerns the whole cluster');
  if (rule === 'sites' && scope?.services !== undefined)
    throw outsideScope(actor, 'this concerns whole hosts');
}
