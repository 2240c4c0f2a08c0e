import { scopeText } from '../api/scope.js';
import type { AuditEntry } from '../api/views/audit-views.js';
import type { Scope } from '../api/views/operation-views.js';
import { isMapping } from '../base/config/is-mapping.js';

/** The name in a revoked or replaced API token, such as `token:ci`. Anyone could have written it there. */
export function claimedName({ actor, operation, input }: AuditEntry): string | undefined {
  const name = actor === '' && operation === 'authenticate' && isMapping(input) && input['name'];
  return typeof name === 'string' ? name : undefined;
}

const isNames = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.every((item) => typeof item === 'string');

/** Refused requests are recorded too, so an input can have any shape. */
const isScope = (value: unknown): value is Scope => isMapping(value) && Object.values(value).every(isNames);

/** An entry's input in one line. It is shortened, except for the rights that it gives. */
export function inputSummary({ input }: AuditEntry): string {
  const { role, scope, blueprints, ...rest } = isMapping(input) ? input : {};
  const plain = Object.entries(rest)
    .filter(([, value]) => value !== '' && typeof value !== 'object')
    .map(([name, value]) => `${name}: ${value}`)
    .join(', ');
  const parts = [
    plain.length > 50 ? `${plain.slice(0, 49)}…` : plain,
    typeof role === 'string' && `role: ${role}`,
    isScope(scope) && Object.keys(scope).length > 0 && `scope: ${scopeText(scope)}`,
    isNames(blueprints) && blueprints.length > 0 && `blueprints: ${blueprints.join(', ')}`,
  ];
  return parts.filter(Boolean).join(', ');
}
