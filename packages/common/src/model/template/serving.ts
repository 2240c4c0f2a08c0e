import type { MemberView } from './member-view.js';

/** The health that a node reports for its services through gossip. */
export type ServingHealth = 'healthy' | 'unhealthy' | 'unknown';

/** A gossip member in templates. */
export interface TemplateMember extends MemberView {
  /** The host part of the gossip address. */
  readonly host: string;
  /** Its own port, instead of the pool's: it is a temporary second copy, or the service is changing its port. */
  readonly port?: number;
  readonly site: string;
  /** Absent: none. */
  readonly labels?: readonly string[];
  /** Services that run there, except those for which it only votes. */
  readonly services: Readonly<Record<string, ServingHealth>>;
  /** Services that are draining there, so they get no new requests. */
  readonly draining: readonly string[];
}

/** Remembers pools of load balancers, so that an empty one can be replaced by the last one. */
export interface PoolMemory {
  /** The last pool that templates received for a service. */
  last(service: string): readonly TemplateMember[] | undefined;
  /** Records the pool that a template received. */
  took(service: string, pool: readonly TemplateMember[]): void;
  /** Records that requests for a service go to this port of its nodes. */
  usesPort(service: string, port: number): void;
}

/** The key of the `PoolMemory` in a template's context. Templates can't access symbols. */
export const poolMemory: unique symbol = Symbol('pool memory');

const healths: Readonly<Record<string, ServingHealth>> = { h: 'healthy', u: 'unhealthy' };

/**
 * Parses the health of services from the gossip tag `svc`: `web:h,api:u,db:?`. If the list was truncated
 * (`+3`), the rest is missing.
 */
export function servicesOfTags(tags: Readonly<Record<string, string>>): Record<string, ServingHealth> {
  const services: Record<string, ServingHealth> = {};
  for (const entry of (tags['svc'] ?? '').split(',')) {
    const [name = '', mark] = entry.split(':');
    if (mark !== undefined && name !== '') services[name] = healths[mark] ?? 'unknown';
  }
  return services;
}

/** Where a member is. An agent replaces both tags by what the controller's list of nodes has. */
export function placeOfTags({
  site = '',
  labels,
}: Readonly<Record<string, string>>): Pick<TemplateMember, 'site' | 'labels'> {
  return { site, ...(labels && { labels: labels.split(',') }) };
}

/** Parses the draining services from the gossip tag `drain`: names, or `*` for all. */
export function drainingOfTags(tags: Readonly<Record<string, string>>): string[] {
  const names = (tags['drain'] ?? '').split(',').filter((name) => name !== '');
  return names.includes('*') ? Object.keys(servicesOfTags(tags)) : names;
}

/**
 * Selects the members that a load balancer sends requests to: those that run the service, aren't draining and
 * aren't unhealthy. If there are none, all that aren't draining; otherwise all that run it. So it is empty
 * only if no member runs the service.
 */
export function servingMembers(
  members: readonly TemplateMember[],
  service: string,
): readonly TemplateMember[] {
  const running = members.filter(({ services }) => Object.hasOwn(services, service));
  const open = running.filter(({ draining }) => !draining.includes(service));
  const sound = open.filter(({ services }) => services[service] !== 'unhealthy');
  return [sound, open, running].find((pool) => pool.length > 0) ?? [];
}
