import { type ManifestAddress, runsOn, servingMembers, sha256, type TemplateMember } from '@shoal/common';
import { primaryGeneration, primarySince } from '../../membership/primary-tag.js';

/** What the choice of a node for an address depends on. */
export interface AddressQuery {
  readonly address: Pick<ManifestAddress, 'service' | 'nodes' | 'primary'>;
  readonly members: readonly TemplateMember[];
  /** This node's name. */
  readonly self: string;
  /** The choice that is in force. */
  readonly last: TemplateMember | undefined;
}

/**
 * The node that an address leads to; undefined if there is none to try. A new choice restarts the service that uses it,
 * so the last one stays until there is a better one.
 */
export function chooseMember({ address, members, self, last }: AddressQuery): TemplateMember | undefined {
  const { service, primary = false } = address;
  const able = primary ? newestPrimary(members, service) : servingMembers(members, service);
  const chosen = able.find(({ name }) => name === last?.name) ?? nearest(able, self) ?? last;
  if (chosen !== undefined) return chosen;
  const running = members.filter(({ services }) => Object.hasOwn(services, service));
  // A service's first node is its primary, also before it says so. Among several, a guess could hit a replica.
  if (running.length > 0) return running.length === 1 ? running[0] : undefined;
  // It will start before the service that needs it.
  return nearest(
    members.filter((member) => runsOn(address, member)),
    self,
  );
}

/** A former primary whose agent is offline can't withdraw its claim. One of an older generation can claim anew. */
function newestPrimary(all: readonly TemplateMember[], service: string): TemplateMember[] {
  const generation = primaryGeneration(all, service);
  const members = all.filter((one) => primaryGeneration([one], service) === generation);
  const times = members.map(({ tags }) => primarySince(tags, service));
  const newest = Math.max(...times.filter((time) => time !== undefined));
  return members.filter((_, at) => times[at] === newest);
}

/** This node, or else one that depends on its name, so that the users of a service spread over its nodes. */
function nearest(members: readonly TemplateMember[], self: string): TemplateMember | undefined {
  const at = Number.parseInt(sha256(self).slice(0, 8), 16) % members.length;
  return members.find(({ name }) => name === self) ?? members[at];
}
