import { gossipInbound, type HostFinding, type InboundPort, probePort } from '@shoal/common';
import { blockedPorts } from '../firewall/index.js';
import type { ExaminedHost } from './examine.js';
import { about } from './finding.js';

/**
 * What the host's own firewall blocks. These are warnings: only the test with real packets keeps a host out.
 * `members`: addresses of other members of the gossip.
 */
export function judgeFirewall(
  { firewall, facts, address = '' }: ExaminedHost,
  services: readonly InboundPort[],
  members: readonly string[],
): HostFinding[] {
  const agents = facts.sockets.filter(({ holder }) => holder?.unit === 'shoal-agent');
  // Only its gossip listens on both protocols.
  const gossip = agents.find((one) =>
    agents.some(({ port, protocol }) => port === one.port && protocol !== one.protocol),
  );
  const needs = [...gossipInbound(gossip?.port ?? probePort, members), ...services];
  return blockedPorts(firewall, needs, address).map(({ text, remedy }) =>
    about('ports').warning(text, remedy),
  );
}
