import { drainingOfTags, type MemberView, servicesOfTags } from '@shoal/common';

/**
 * Whether other living members run a service: `serves`: at least one is available for requests; `runs`: all
 * are draining or unhealthy; `nowhere`: none runs it.
 */
export type Elsewhere = 'serves' | 'runs' | 'nowhere';

/** How the members other than `self` run the service. */
export function elsewhere(members: readonly MemberView[], self: string, service: string): Elsewhere {
  let found: Elsewhere = 'nowhere';
  for (const { name, tags } of members) {
    const services = servicesOfTags(tags);
    if (name === self || !Object.hasOwn(services, service)) continue;
    if (services[service] !== 'unhealthy' && !drainingOfTags(tags).includes(service)) return 'serves';
    found = 'runs';
  }
  return found;
}
