import { servicesOfTags } from '@shoal/common';
import type { BackendPorts } from '../../membership/offline-backends.js';
import { runsRefused } from '../../membership/refused-tag.js';
import type { TemplateFacts } from '../model/facts.js';
import type { ConvergeState } from '../model/state.js';
import { peerAvailability } from './peer-availability.js';

/**
 * Whether this node's refused version of a service should be drained: another instance serves, or this one can't. Other
 * refused instances don't count, so they all step in together.
 */
export function isStandby(
  service: string,
  { members, node }: Pick<TemplateFacts, 'members' | 'node'>,
): boolean {
  const { tags = {} } = members.find(({ name }) => name === node.name) ?? {};
  const trusted = members.filter((member) => !runsRefused(member.tags, service));
  return (
    servicesOfTags(tags)[service] === 'unhealthy' ||
    peerAvailability(trusted, node.name, service) === 'serves'
  );
}

/**
 * The ports to check on nodes whose agent is offline: those that load balancers here use, and those of refused services.
 * Otherwise a refused version would step in whenever the other instance's agent restarts.
 */
export function checkedPorts(used: BackendPorts, { services, kept }: ConvergeState): BackendPorts {
  const refused = services.filter(({ name }) => kept?.refused.includes(name) && !Object.hasOwn(used, name));
  const own = refused.map((service) => [service.name, (service.origins ?? []).map(({ port }) => port)]);
  return { ...Object.fromEntries(own), ...used };
}
