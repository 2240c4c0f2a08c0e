import type { FrontDeps } from './follower.js';
import { leadingCall } from './forward-grpc.js';
import { HandlerSlot } from './handler-slot.js';
import { leaderWaitMs } from './router.js';

/** The body of `/readyz`. */
export interface Readiness {
  readonly status: 'leader' | 'follower' | 'waiting';
}

/**
 * Creates the check for balancers. It rejects if this controller reaches no leader. It still passes for the time of
 * an election, because a balancer would otherwise drop all controllers at once. `elapsed`: a monotonic clock, ms.
 */
export function createReadiness(
  { router, shared }: FrontDeps,
  isLeading: () => boolean,
  elapsed: () => number = () => performance.now(),
): () => Promise<Readiness> {
  let readyAt = -Infinity;
  const reachLeader = (): Promise<void> =>
    router.route(new HandlerSlot(), {
      isRead: true,
      signal: new AbortController().signal,
      waitMs: 0,
      serve: () => undefined,
      forward: async ({ leader }) => shared?.peers.call(leader, leadingCall, null, { timeoutMs: 1000 }),
    });
  return async () => {
    try {
      if (!isLeading()) await reachLeader();
    } catch (thrown) {
      if (shared !== undefined && elapsed() - readyAt < leaderWaitMs) return { status: 'waiting' };
      throw thrown;
    }
    readyAt = elapsed();
    return { status: isLeading() ? 'leader' : 'follower' };
  };
}
