import { type MemberView, parseAddress } from '@shoal/common';
import type { Pools } from '../trust/lease/lease-states.js';
import { keptMembers, neededMembers } from './kept-members.js';

/** A node that templates see. */
export interface PoolMember extends MemberView {
  /** Its services accept connections, but its agent is offline. */
  readonly isOffline?: boolean;
}

/** Everything that decides which nodes templates see. With the controller's list, it only has nodes on that. */
export interface PoolInput {
  readonly self: MemberView;
  /** This node's name before its last rename. */
  readonly formerName?: string | undefined;
  /** The members in the gossip, including this node; undefined: this node isn't in the gossip. */
  readonly members: readonly MemberView[] | undefined;
  /** This node has seen another living member since it joined the gossip. */
  readonly hasMet: boolean;
  /** The last result of `poolNodes`; after a restart, the one on disk. */
  readonly known: readonly MemberView[];
  /** Whether the services of a node still run although its agent is offline. */
  readonly serves: (offline: MemberView) => boolean;
  /** What the lease requires. */
  readonly pools: Pools;
  /** The nodes when the lease ended, and their answers since (see `withAnswers`); undefined: it hasn't ended. */
  readonly frozen: readonly MemberView[] | undefined;
}

/**
 * The only place that decides which nodes templates see. The result includes this node, so it is never empty,
 * and is sorted by name. The first rule that applies decides:
 *
 * 1. Frozen pools ignore the gossip. They only lose nodes whose agent and services are both silent.
 * 2. Outside of the gossip, and while this node is rejoining, the last known nodes count as alive. Otherwise
 *    a load balancer would empty its pool whenever its own agent restarts.
 * 3. Otherwise the living nodes are used, and two kinds of others:
 *    - Nodes whose services still run although their agent is offline.
 *    - Nodes that left the gossip only for lack of a lease: all of them while this node's own lease is
 *      uncertain, otherwise those that the services need.
 */
export function poolNodes(input: PoolInput): readonly PoolMember[] {
  const { self, formerName } = input;
  const isFormerSelf = (node: MemberView) =>
    node !== self && node.name === formerName && node.address === self.address;
  return chosen(input)
    .filter((node) => !isFormerSelf(node))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Whether this node has started and hasn't found any of the members yet that it knew before. */
export function isRejoining({ members, hasMet, known, frozen }: PoolInput): boolean {
  return frozen === undefined && known.length > 1 && (members === undefined || !hasMet);
}

function chosen(input: PoolInput): readonly MemberView[] {
  const { self, members, known, pools, frozen } = input;
  const offline = (): PoolMember[] =>
    offlineNodes(input)
      .filter(input.serves)
      .map((node) => ({ ...asAlive(node), isOffline: true }));
  if (frozen !== undefined)
    return withSelf([...frozen.filter(({ state }) => state !== 'dead'), ...offline()], self);
  if (members === undefined || isRejoining(input)) return withSelf(known, self);
  const living = withSelf(
    members.filter((member) => isServing(member) && !hasSuccessor(member, members)).map(asAlive),
    self,
  );
  const present = [...living, ...offline()];
  const kept = pools === 'live' ? neededMembers : keptMembers;
  return [...present, ...kept(present, known, members)];
}

/**
 * Nodes that this node's load balancers may have used when their agents went offline: dead in the gossip,
 * stopped or about to rejoin it with another name or address, or not known there (any more). Another node that is alive
 * at the same address has replaced them.
 */
export function offlineNodes({ self, members = [], known, frozen }: PoolInput): readonly MemberView[] {
  if (frozen !== undefined) return frozen.filter(({ state }) => state === 'dead');
  const inGossip = new Set([self.name, ...members.map(({ name }) => name)]);
  const dead = members
    .filter(({ state, tags }) => state === 'dead' || (state === 'left' && tags['next'] !== undefined))
    .filter((member) => member.tags['role'] === 'agent' && !hasSuccessor(member, members));
  const missing = known.filter(({ name }) => !inGossip.has(name));
  const offline = [...dead, ...missing];
  if (offline.length === 0) return offline;
  const hosts = new Set([self, ...members.filter(isServing)].map(hostOf));
  return offline.filter((node) => !hosts.has(hostOf(node)));
}

/** Whether a member was renamed, and has joined with its new name since. */
export function hasSuccessor({ name, tags, since }: MemberView, members: readonly MemberView[]): boolean {
  const { next = name } = tags;
  // A member that left earlier is a former holder of that name.
  return (
    next !== name && members.some((other) => other.name === next && (isServing(other) || other.since > since))
  );
}

function hostOf({ address }: MemberView): string {
  return parseAddress(address, 0).host;
}

/** A suspected member may still answer, so it stays until it is declared dead. */
export function isServing({ state, tags }: MemberView): boolean {
  return tags['role'] === 'agent' && (state === 'alive' || state === 'suspect');
}

function asAlive(member: MemberView): MemberView {
  return { ...member, state: 'alive' };
}

function withSelf(nodes: readonly MemberView[], self: MemberView): MemberView[] {
  return [...nodes.filter(({ name }) => name !== self.name), self];
}
