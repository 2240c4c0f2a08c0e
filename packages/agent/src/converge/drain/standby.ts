import { servicesOfTags } from '@shoal/common';
import { runsRefused } from '../../membership/refused-tag.js';
import type { TemplateFacts } from '../model/facts.js';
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
