import type { TemplateMember } from './serving.js';

type Placed = Pick<TemplateMember, 'name' | 'site'>;

/** Where a load balancer or a proxy is, and what it knows of the cluster. */
export interface Locality {
  readonly site: string;
  /** All nodes with their services, including drained, unhealthy and lost ones. */
  readonly nodes: readonly Pick<TemplateMember, 'name' | 'site' | 'services'>[];
}

/** The key of the function that returns the `Locality` in a template's context. */
export const localityOf: unique symbol = Symbol('locality');

/**
 * Marks the members of a pool that are in other sites as backups, while at least half of the own site's instances are in
 * the pool. Otherwise traffic spills over, and no member is a backup. So a pool never has only backups.
 */
export function preferSite<Member extends Placed>(
  pool: readonly Member[],
  service: string,
  { site, nodes }: Locality,
): (Member & { readonly isBackup: boolean })[] {
  // A second copy has the name of its instance, and doesn't count twice.
  const countLocal = (some: readonly Placed[]): number =>
    new Set(some.filter((one) => one.site === site).map(({ name }) => name)).size;
  const serving = countLocal(pool);
  const all = countLocal(nodes.filter(({ services }) => Object.hasOwn(services, service)));
  const staysLocal = serving > 0 && 2 * serving >= all;
  return pool.map((member) => ({ ...member, isBackup: staysLocal && member.site !== site }));
}
