import { type MemberView, placeOfTags, runsOn, servicesOfTags } from '@shoal/common';
import type { AgentModules } from './agent-modules.js';
import type { Converger } from './converge/converger.js';
import { chosenNode } from './converge/render/with-addresses.js';
import { taskNode } from './converge/tasks/task-node.js';
import type { AgentConfig } from './host/config.js';
import { askMember } from './membership/ask-member.js';
import type { PollPriority, PollSource } from './membership/member-poller.js';
import { gossipKeysOf } from './trust/enroll/stored-identity.js';

/** How this agent follows the nodes that are outside the gossip. */
export function followMembers({ identity, converger }: AgentModules, { gossip }: AgentConfig): PollSource {
  return {
    priorities: (pool) => identity.current && pollPriorities(converger.inForce(), pool),
    ask: (node) => {
      const { enrolled } = identity;
      return askMember(node, {
        clusterId: enrolled.clusterId,
        keys: gossipKeysOf(enrolled),
        listen: gossip.listen,
      });
    },
  };
}

/**
 * Urgent: peers, nodes that may become a primary, and the present choices for addresses and tasks. Used: backends,
 * and the other nodes of this node's services.
 */
export function pollPriorities(
  { manifest, services, pools = {} }: ReturnType<Converger['inForce']>,
  pool: readonly MemberView[],
): (node: MemberView) => PollPriority {
  const addresses = manifest?.services.flatMap((service) => service.addresses ?? []) ?? [];
  const primaries = addresses.filter(({ primary }) => primary);
  const urgent = new Set([
    ...(manifest?.services.flatMap(({ peers = [] }) => peers) ?? []),
    ...addresses.map(({ service }) => chosenNode(service, pools)),
    ...services.flatMap(({ name: service, tasks = [] }) =>
      tasks
        .filter(({ scheduledOn }) => scheduledOn === 'one')
        .map(({ name: task }) => taskNode({ service, task }, pool)),
    ),
  ]);
  const called = services.flatMap(({ calls = [] }) => calls.map(({ service }) => service));
  const used = new Set([...Object.keys(pools), ...called, ...services.map(({ name }) => name)]);
  return ({ name, tags }) => {
    const place = { name, ...placeOfTags(tags) };
    if (urgent.has(name) || primaries.some((address) => runsOn(address, place))) return 'urgent';
    return Object.keys(servicesOfTags(tags)).some((service) => used.has(service)) ? 'used' : 'other';
  };
}
