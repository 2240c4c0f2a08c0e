import type { Rights, Role, Scope } from '@shoal/common';
import type { SsoSettings } from './settings.js';

/**
 * The claim at a path such as `realm_access.roles`; undefined if there is none. Names may contain dots
 * themselves, like `https://example.com/roles`.
 */
export function claimAt(claims: unknown, path: string): unknown {
  if (typeof claims !== 'object' || claims === null) return undefined;
  const entries = new Map<string, unknown>(Object.entries(claims));
  if (entries.has(path)) return entries.get(path) ?? undefined;
  return [...entries]
    .filter(([name]) => path.startsWith(`${name}.`))
    .map(([name, inner]) => claimAt(inner, path.slice(name.length + 1)))
    .find((found) => found !== undefined);
}

/** Stands for a claim that the provider only refers to (OpenID Connect Core, section 5.6.2). It matches no rule. */
export class LeftOut {
  readonly text = 'left out by the provider. Entra ID does that for people in too many groups: use app roles';
}

/** A string is one value. Splitting it would make a member of "not admin" an admin. */
function valuesOf(claim: unknown): string[] {
  return [claim].flat().flatMap((value) => (typeof value === 'string' ? value.normalize() : []));
}

type Names = readonly string[] | undefined;

const covers = (wide: Names, narrow: Names): boolean =>
  wide === undefined || (narrow?.every((name) => wide.includes(name)) ?? false);
const isSame = (a: Names, b: Names): boolean => covers(a, b) && covers(b, a);
const union = (a: Names, b: Names): Names => a && b && [...new Set([...a, ...b])];

/** Both scopes together. If one scope can't express that without allowing more, the first. */
function joined(first: Scope, second: Scope): Scope {
  const isExact =
    isSame(first.sites, second.sites) ||
    isSame(first.services, second.services) ||
    (covers(second.sites, first.sites) && covers(second.services, first.services));
  if (!isExact) return first;
  const sites = union(first.sites, second.sites);
  const services = union(first.services, second.services);
  return { ...(sites && { sites }), ...(services && { services }) };
}

const highestFirst: readonly Role[] = ['admin', 'operator', 'viewer'];

/** The highest role that the role claim gives, with its scope. Undefined: the person is kept out. */
export function rightsFromClaim(
  claim: unknown,
  { roles, defaultRole }: Pick<SsoSettings, 'roles' | 'defaultRole'>,
): Rights | undefined {
  const values = new Set(valuesOf(claim));
  const matching = roles.filter(({ value }) => values.has(value.normalize()));
  const role = highestFirst.find((candidate) => matching.some((rule) => rule.role === candidate));
  if (role === undefined) return defaultRole && { role: defaultRole };
  const scope = matching
    .filter((rule) => rule.role === role)
    .map(({ value: _value, role: _role, ...rest }): Scope => rest)
    .reduce(joined);
  return Object.keys(scope).length === 0 ? { role } : { role, scope };
}
