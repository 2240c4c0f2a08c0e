import { type NodePlace, type NodeSelector, runsOn, type TemplateMember } from '@shoal/common';
import type { EnrolledNodes } from './enrolled.js';

/**
 * The addresses of the nodes that should run a service, sorted. Those from the controller's list don't depend on the
 * gossip, so no outage takes one away. A node that the spec no longer names stays while it still runs the service.
 */
export function serviceHosts(
  service: string,
  nodes: readonly NodeSelector[],
  members: readonly Pick<TemplateMember, 'name' | 'site' | 'labels' | 'host' | 'services'>[],
  enrolled: EnrolledNodes = new Map(),
): string[] {
  const isMeant = (node: NodePlace) => nodes.some((one) => runsOn({ nodes: one }, node));
  const listed = [...enrolled].map(([name, node]) => ({ name, ...node })).filter(isMeant);
  const living = members.filter((one) => isMeant(one) || Object.hasOwn(one.services, service));
  return [...new Set([...listed, ...living].map(({ host }) => host))].filter((host) => host !== '').sort();
}
