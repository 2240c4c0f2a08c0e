import type { GossipKeyRotationView, GossipKeysView } from '@shoal/common';

/** A stage that takes longer needs an operator, ms. */
const stageMs = 60_000;

/** The state of the rotation. `others`: fingerprints of the installed keys except the primary one. */
export type RotationState =
  | { readonly kind: 'none'; readonly others: readonly string[] }
  | {
      readonly kind: 'aborted';
      readonly others: readonly string[];
      /** ms since the epoch. */
      readonly at: number;
    }
  | { readonly kind: 'running'; readonly rotation: GossipKeyRotationView; readonly isStuck: boolean };

/**
 * The state of the rotation of the gossip key. `isStuck`: it needs an operator. `now`: ms since the epoch.
 */
export function rotationState({ keys, rotation }: GossipKeysView, now: number): RotationState {
  const others = keys.filter(({ state }) => state === 'installed').map(({ fingerprint }) => fingerprint);
  if (rotation !== null && rotation.endedAt === null) {
    const { waitingFor, stageAt } = rotation;
    const isBlocked = waitingFor.some(({ why }) => why === 'away' || why === 'silent');
    const isSlow = waitingFor.length > 0 && now - stageAt > stageMs;
    return { kind: 'running', rotation, isStuck: isBlocked || isSlow };
  }
  if (rotation?.stage === 'aborted' && others.length > 0)
    return { kind: 'aborted', others, at: rotation.endedAt ?? rotation.stageAt };
  return { kind: 'none', others };
}
