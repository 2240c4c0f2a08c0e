import type { Role, Scope } from './views/operation-views.js';

const ranks: Readonly<Record<Role, number>> = { viewer: 0, operator: 1, admin: 2 };

/** Whether `role` includes `needed`. */
export function hasRole(role: Role, needed: Role): boolean {
  return ranks[role] >= ranks[needed];
}

/**
 * Whether a scope includes a service at a site. A missing site means all sites, a missing service all services.
 * Without a scope, everything is included.
 */
export function inScope(
  scope: Scope | undefined,
  { site, service }: { readonly site?: string | undefined; readonly service?: string | undefined },
): boolean {
  return scopeListHas(scope?.sites, site) && scopeListHas(scope?.services, service);
}

/** Whether one of the lists of a scope allows a name. A missing list allows all. */
export function scopeListHas(list: readonly string[] | undefined, name: string | undefined): boolean {
  return list === undefined || (name !== undefined && list.includes(name));
}

/** `locations berlin, paris; service web`, or `whole cluster`. */
export function scopeText(scope: Scope | undefined): string {
  const part = (word: string, names: readonly string[] | undefined): string[] =>
    names === undefined ? [] : [`${word}${names.length === 1 ? '' : 's'} ${names.join(', ')}`];
  return (
    [...part('location', scope?.sites), ...part('service', scope?.services)].join('; ') || 'whole cluster'
  );
}
