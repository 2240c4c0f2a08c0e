import type { MemberState } from '@shoal/common';
import type { Presence } from './observed-node.js';
import type { MeasuredState } from './report.js';
import type { Session } from './session.js';

/**
 * A disconnected node becomes offline after this time, ms. Agents reconnect within 30 s, and the controller
 * may only just have started.
 */
export const awayMs: number = 40_000;

/**
 * The time over which agents spread their attempts while the controller is away, ms: about 200 a second. It grows
 * in steps, because all agents are notified of a change. Below 500 nodes, it is 0.
 */
export function reconnectWindowMs(nodes: number): number {
  return Math.round(nodes / 1000) * 5000;
}

/** How much longer than `awayMs` that many agents may need to find a controller that has just started, ms. */
export function startGraceMs(nodes: number): number {
  return Math.max(0, reconnectWindowMs(nodes) - awayMs / 2);
}

/** The part of a node that determines its presence. */
export interface Reachable {
  readonly session: Pick<Session, 'offeredAttempt'> | null;
  readonly measured: MeasuredState | null;
  /** Since when it has been disconnected, by a clock that is never set. */
  readonly awaySince: number;
}

/** Whether a node can be reached. `member`: its state in the gossip. */
export function presenceOf(node: Reachable, member: MemberState | undefined, now: number): Presence {
  if (node.session !== null && node.measured !== null) return 'connected';
  if (member === 'dead' || member === 'left') return 'offline';
  return now - node.awaySince < awayMs ? 'away' : 'offline';
}

/** Whether the agent hasn't handled its last offer yet. */
export function isOutstanding({ session, measured }: Reachable): boolean {
  return session !== null && measured?.attempt !== undefined && measured.attempt < session.offeredAttempt;
}
