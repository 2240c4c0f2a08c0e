import { drainingOfTags, type MemberView, servicesOfTags } from '@shoal/common';
import { runsRefused } from '../../membership/refused-tag.js';
import { withoutVotes } from '../../membership/voter-tag.js';

/**
 * Whether other living members run a service: `serves`: at least one is available for requests; `runs`: all
 * are draining or unhealthy; `nowhere`: none runs it.
 */
export type PeerAvailability = 'serves' | 'runs' | 'nowhere';

/** How the members other than `self` run the service. */
export function peerAvailability(
  members: readonly MemberView[],
  self: string,
  service: string,
): PeerAvailability {
  let found: PeerAvailability = 'nowhere';
  for (const { name, tags } of members) {
    const services = withoutVotes(servicesOfTags(tags), tags);
    if (name === self || !Object.hasOwn(services, service)) continue;
    // A refused version ends its drain when no other instance serves.
    const isOpen = !drainingOfTags(tags).includes(service) || runsRefused(tags, service);
    if (services[service] !== 'unhealthy' && isOpen) return 'serves';
    found = 'runs';
  }
  return found;
}
