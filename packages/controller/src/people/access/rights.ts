import { isDeepStrictEqual } from 'node:util';
import { type ProgramRights, type Rights, type Role, type Scope, ShoalError, scopeText } from '@shoal/common';

const longestName = 253;

/**
 * Checks the rights for a user or a token. Returns them with sorted lists, and without an empty scope.
 * Sites and services don't have to exist yet.
 *
 * @throws ShoalError `scope-invalid`
 */
export function checkRights({ role, scope = {} }: Rights): Rights {
  const checked: Scope = {
    ...(scope.sites === undefined ? {} : { sites: checkNames(scope.sites, 'location') }),
    ...(scope.services === undefined ? {} : { services: checkNames(scope.services, 'service') }),
  };
  if (Object.keys(checked).length === 0) return { role };
  if (role === 'admin')
    throw invalid("An admin can't be limited to locations or services", 'Use the role operator or viewer.');
  return { role, scope: checked };
}

/**
 * `checkRights` for a token or a Git source. `builtin`: the names of the built-in blueprints.
 * @throws ShoalError `scope-invalid`
 */
export function checkProgramRights(
  given: ProgramRights,
  builtin: ReadonlySet<string> = new Set(),
): ProgramRights {
  const rights = checkRights(given);
  const blueprints = [...new Set(given.blueprints)].sort();
  if (blueprints.length === 0) return rights;
  if (rights.role !== 'operator')
    throw invalid('Only an operator can get the right to add certain blueprints', 'Use the role operator.');
  for (const name of blueprints) {
    if (!/^[a-z][a-z0-9-]{0,62}$/.test(name))
      throw invalid(
        `Expected the name of a blueprint, found ${JSON.stringify(name.slice(0, 80))}`,
        'Write it without a version.',
      );
    if (builtin.has(name))
      throw invalid(
        `Only admins can add versions of the built-in blueprint ${name}`,
        'Give your blueprint another name.',
      );
  }
  return { ...rights, blueprints };
}

/** What a request changes of the rights of a user or a Git source. */
export interface RightsUpdate {
  readonly role?: Role;
  readonly scope?: Scope;
  readonly replaceScope?: boolean;
}

/**
 * The rights after a partial update. Limits that it doesn't name stay, unless it has `replaceScope`.
 * @throws ShoalError `scope-invalid` for an admin who would keep a limit
 */
export function updatedRights(old: Rights, { role = old.role, scope, replaceScope }: RightsUpdate): Rights {
  const kept = replaceScope ? undefined : old.scope;
  if (role === 'admin' && kept !== undefined)
    throw invalid(
      `An admin has no scope, so this would remove the limit to ${scopeText(kept)}`,
      'To confirm that, add --replace-scope (API: "replaceScope": true).',
    );
  return checkRights({ role, scope: { ...kept, ...scope } });
}

function checkNames(names: readonly string[], what: string): string[] {
  const isBad = (name: string) => name.trim() === '' || name.length > longestName || /\p{Cc}/u.test(name);
  if (names.length === 0 || names.some(isBad))
    throw invalid(`The scope has an empty or invalid ${what} name`, 'Write names as in the cluster file.');
  return [...new Set(names)].sort();
}

function invalid(message: string, hint: string): ShoalError {
  return new ShoalError('scope-invalid', message, { hint });
}

/** Only the role and scope of a record. */
export function rightsOf({ role, scope }: Rights): Rights {
  return scope === undefined ? { role } : { role, scope };
}

/** A record with other rights. Its earlier scope is dropped. */
export function withRights<T extends Rights>(record: T, rights: Rights): T {
  const { scope: _, ...rest } = record;
  return { ...rest, ...rightsOf(rights) } as T;
}

/** Compares rights that `checkRights` returned. */
export function sameRights(a: Rights, b: Rights): boolean {
  return isDeepStrictEqual(rightsOf(a), rightsOf(b));
}
