import { lengthOfTime, type MemberView } from '@shoal/common';
import type { Presence } from '../../fleet/nodes/observed-node.js';
import type { EventDraft } from './event-draft.js';

/**
 * Whether a node takes part in the cluster.
 *
 * - `new`: it has never connected.
 * - `up`: it is connected.
 * - `unlinked`: only other nodes reach it.
 * - `down`: nobody reaches it.
 * - `left`: its agent left the gossip and ended.
 */
export type Reachability = 'new' | 'up' | 'unlinked' | 'down' | 'left';

/** An agent that is restarted or upgraded returns within this time, ms. */
const restartMs = 10_000;

/** Determines a node's reach; undefined: it isn't certain yet. `member`: the node in the gossip. */
export function reachabilityOf(
  presence: Presence,
  {
    isNew,
    member,
    now,
  }: {
    readonly isNew: boolean;
    readonly member: Pick<MemberView, 'state' | 'since'> | undefined;
    readonly now: number;
  },
): Reachability | undefined {
  if (presence === 'connected') return 'up';
  if (isNew) return 'new';
  if (member?.state === 'left') return now - member.since < restartMs ? undefined : 'left';
  if (member?.state === 'dead') return 'down';
  if (presence === 'away') return undefined;
  return member === undefined ? 'down' : 'unlinked';
}

/** The state after `before`: a node that is away stays so until it is connected. */
export function nextReachability(before: Reachability, seen: Reachability | undefined): Reachability {
  if (seen === undefined) return before;
  return (before === 'down' || before === 'left') && seen !== 'up' ? before : seen;
}

/**
 * What happened between two states of a node. `lastedMs`: how long `before` lasted. `unseen`: see
 * `NodeContext`.
 */
export function reachabilityEvents(
  node: string,
  before: Reachability,
  after: Reachability,
  { lastedMs, unseen }: { readonly lastedMs: number; readonly unseen: string },
): EventDraft[] {
  if (before === after || before === 'new') return [];
  const about = { node, link: `/nodes/${node}` };
  if (after === 'up') {
    const text = `${node} returned after ${lengthOfTime(lastedMs)}`;
    return [{ ...about, kind: 'node-returned', text, together: (nodes) => `${nodes} nodes returned` }];
  }
  if (after === 'left') {
    const text = `${node} left${unseen}: its agent was stopped`;
    const together = (nodes: number): string => `${nodes} nodes left${unseen}`;
    return [{ ...about, kind: 'node-left', text, together }];
  }
  if (after === 'down') {
    const text = `${node} crashed or lost its network${unseen}`;
    const together = (nodes: number): string => `${nodes} nodes crashed or lost their network${unseen}`;
    return [{ ...about, kind: 'node-crashed', severity: 'critical', text, together }];
  }
  const text = `${node} lost its connection to the controller, but other nodes still reach it`;
  const together = (nodes: number): string =>
    `${nodes} nodes lost their connection to the controller, but other nodes still reach them`;
  return [{ ...about, kind: 'node-unreachable', severity: 'warning', text, together }];
}
