import { type GossipKeyRotationView, type GossipKeysView, type GossipKeyView, getOrAdd } from '@shoal/common';
import type { KeyObservation, KeyRing, Rotation } from './ring.js';
import { rotationWaits, type Wait } from './waits.js';

/** How many members a view names; the others are only counted. */
const namedMembers = 20;
/** How many removed keys are shown that members still report. */
const removedKeys = 10;

interface Counts {
  heldBy: number;
  usedBy: number;
}

function countKeys({ members }: KeyObservation): Map<string, Counts> {
  const counts = new Map<string, Counts>();
  const of = (fingerprint: string): Counts => getOrAdd(counts, fingerprint, () => ({ heldBy: 0, usedBy: 0 }));
  for (const { keys } of members.values()) {
    if (keys === null) continue;
    for (const fingerprint of keys.held) of(fingerprint).heldBy += 1;
    of(keys.primary).usedBy += 1;
  }
  return counts;
}

function keyViews(ring: KeyRing, seen: KeyObservation): GossipKeyView[] {
  const counts = countKeys(seen);
  const inForce = ring.keys.map(({ fingerprint, createdAt, primarySince }, index): GossipKeyView => {
    const { heldBy, usedBy } = counts.get(fingerprint) ?? { heldBy: 0, usedBy: 0 };
    counts.delete(fingerprint);
    const state = index === 0 ? 'primary' : 'installed';
    return { fingerprint, state, createdAt, primarySince, heldBy, usedBy };
  });
  const left = [...counts].slice(0, removedKeys).map(
    ([fingerprint, count]): GossipKeyView => ({
      fingerprint,
      state: 'removed',
      createdAt: null,
      primarySince: null,
      ...count,
    }),
  );
  return [...inForce, ...left];
}

/**
 * Members with unknown keys that aren't waited for. They aren't counted at all, because it isn't known
 * whether they are ready.
 */
function isExcused(waits: readonly Wait[], { members }: KeyObservation): number {
  const unknown = [...members.values()].filter(
    ({ presence, keys }) => presence !== 'connected' || keys === null,
  );
  return unknown.length - waits.filter(({ why }) => why === 'away' || why === 'silent').length;
}

function rotationView(rotation: Rotation, ring: KeyRing, seen: KeyObservation): GossipKeyRotationView {
  const { by, usedByAllSince: _, ...shown } = rotation;
  const waits = rotationWaits(ring, seen);
  const counted = seen.members.size - isExcused(waits, seen);
  return {
    ...shown,
    startedBy: by.name,
    ready: counted - waits.length,
    members: counted,
    waitingFor: waits.slice(0, namedMembers),
  };
}

/** The gossip keys as operations return them, if gossip is encrypted. */
export function gossipKeysView(ring: KeyRing, seen: KeyObservation): GossipKeysView {
  const { rotation } = ring;
  return {
    encrypted: true,
    members: seen.members.size,
    keys: keyViews(ring, seen),
    rotation: rotation === null ? null : rotationView(rotation, ring, seen),
  };
}
