import { type NetworkPlan, type NetworkSpec, type TunnelPhase, tunnelPhases } from '@shoal/common';
import type { NetworkNode } from './network-node.js';
import { offlineNodes, unfitNodes } from './obstacles.js';

/** Where the cluster is on its way to a tunnel, or back. */
export interface Progress extends Pick<NetworkPlan, 'phase' | 'serial'> {
  /** All nodes have confirmed this phase, and it is the last one. */
  readonly isSettled: boolean;
}

export const noTunnel: Progress = { phase: 'off', serial: 0, isSettled: true };

const rank = (phase = 'off'): number => Math.max(0, tunnelPhases.indexOf(phase as TunnelPhase));

/** Whether the spec says that there should be no tunnel. */
export const declinesTunnel = (setting: NetworkSpec['encryption']): boolean =>
  setting === 'none' || setting === 'external';

/**
 * Whether there should be a tunnel. `settings`: of the revisions in use. Once it carries traffic, only a setting that
 * has succeeded turns it off: neither a spec without the key nor a rollback falls back to plain text.
 * `isNeeded`: traffic between the nodes can leave a private network.
 */
export function wantsTunnel(
  settings: readonly NetworkSpec['encryption'][],
  phase: TunnelPhase,
  isNeeded = false,
): boolean {
  if (settings.includes('wireguard') || (isNeeded && !declinesTunnel(settings.at(-1)))) return true;
  return rank(phase) >= rank('moved') && (settings[0] ?? 'wireguard') === 'wireguard';
}

/** The next step, or `current` itself while it has to wait. */
export function advance(current: Progress, isWanted: boolean, nodes: readonly NetworkNode[]): Progress {
  const { phase, serial } = current;
  const step = (to: number, after = serial): Progress => ({
    phase: tunnelPhases[to] ?? phase,
    serial: after + 1,
    isSettled: false,
  });
  const isComplete = offlineNodes(nodes).length === 0;
  const ahead = nodes.flatMap(({ state }) => (state && state.serial > serial ? state : []));
  if (ahead.length > 0) {
    // This controller was restored. A few nodes alone can't make it skip a trial.
    const newest = Math.max(...ahead.map((one) => one.serial));
    const theirs = Math.min(...ahead.map((one) => rank(one.phase)));
    if (ahead.length > nodes.length / 2) return step(Math.max(theirs, rank(phase)), newest);
    return isComplete ? step(rank(phase), newest) : current;
  }
  const isConfirmed = nodes.every(({ state }) => state?.serial === serial && state.problem === '');
  if (isWanted) {
    if (phase === 'on') return !current.isSettled && isConfirmed ? { ...current, isSettled: true } : current;
    const isTried = isConfirmed && nodes.every(({ state }) => state?.reached === nodes.length - 1);
    const isReady = isComplete && unfitNodes(nodes).length === 0 && (phase === 'off' || isTried);
    return isReady ? step(rank(phase) + 1) : current;
  }
  // A node that can't set up its tunnel must not keep the others from giving it up.
  const hasFollowed = nodes.every(
    ({ state, isConnected }) =>
      state === undefined ||
      (rank(state.phase) <= rank(phase) && (state.serial === serial || state.problem !== '' || !isConnected)),
  );
  if (phase === 'off') {
    const isGone = nodes.every(({ state, isConnected }) => !isConnected || rank(state?.phase) === 0);
    return !current.isSettled && isGone ? { ...current, isSettled: true } : current;
  }
  return hasFollowed && (isComplete || phase === 'trial') ? step(rank(phase) - 1) : current;
}
