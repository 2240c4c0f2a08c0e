import { ShoalError } from '@shoal/common';
import {
  type KeyObservation,
  type KeyRing,
  type Removal,
  type Requester,
  type RingKey,
  type Rotation,
  runningRotation,
} from './ring.js';
import { rotationWaits } from './waits.js';

/** Inputs of the state machine besides the observation. */
export interface MachineOptions {
  /** How long the old key is kept after all members use the new one, ms, for messages in transit. */
  readonly settleMs: number;
  /** Creates a key and returns its fingerprint. */
  readonly newKey: () => string;
}

/** Every further key costs time, because packets are decrypted by trial. */
const maxKeys = 4;

/** The ring of a new cluster. */
export function firstRing(fingerprint: string, at: number): KeyRing {
  return { keys: [{ fingerprint, createdAt: at, primarySince: at }], rotation: null, removals: [] };
}

/** Makes one of the ring's keys the primary one, since `at`. */
export function withPrimary(ring: KeyRing, fingerprint: string, at: number): KeyRing {
  const others = ring.keys.filter((key) => key.fingerprint !== fingerprint);
  const chosen = ring.keys.filter((key) => key.fingerprint === fingerprint);
  const primary = chosen.map((key): RingKey => ({ ...key, primarySince: at }));
  return { ...ring, keys: [...primary, ...others.map((key) => ({ ...key, primarySince: null }))] };
}

/** Adds a key that isn't in use yet. */
export function withKey(ring: KeyRing, fingerprint: string, at: number): KeyRing {
  return { ...ring, keys: [...ring.keys, { fingerprint, createdAt: at, primarySince: null }] };
}

/**
 * Each aborted rotation leaves a key behind.
 * @throws ShoalError `resource_exhausted` if no further key is allowed
 */
export function refuseWhenFull({ keys }: KeyRing): void {
  if (keys.length < maxKeys) return;
  throw new ShoalError('gossip-keys-too-many', `${keys.length} gossip keys are already installed`, {
    hint: 'Remove one that is not in use: shoal gossip-key remove FINGERPRINT',
  });
}

export interface RotationRequest {
  readonly at: number;
  readonly by: Requester;
  readonly reason: string;
  readonly ignored: readonly string[];
  readonly newKey: () => string;
}

/**
 * Starts a rotation to a new key.
 * @throws ShoalError `conflict` while one runs
 */
export function beginRotation(ring: KeyRing, { at, by, reason, ignored, newKey }: RotationRequest): KeyRing {
  refuseWhileRunning(ring);
  const to = newKey();
  const rotation: Rotation = {
    id: (ring.rotation?.id ?? 0) + 1,
    stage: 'installing',
    from: ring.keys[0]?.fingerprint ?? '',
    to,
    reason,
    by,
    startedAt: at,
    stageAt: at,
    endedAt: null,
    usedByAllSince: null,
    ignored,
  };
  return { ...withKey(ring, to, at), rotation };
}

/** @throws ShoalError `conflict` while a rotation runs */
export function refuseWhileRunning(ring: KeyRing): void {
  const rotation = runningRotation(ring);
  if (rotation === null) return;
  throw new ShoalError(
    'gossip-key-rotation-running',
    `Rotation ${rotation.id} of the gossip key is in progress (${rotation.stage})`,
    { hint: 'See what it is waiting for: shoal gossip-key ls. To stop it: shoal gossip-key abort' },
  );
}

/** @throws ShoalError `failed_precondition` if none runs */
function requireRunning(ring: KeyRing): Rotation {
  const rotation = runningRotation(ring);
  if (rotation !== null) return rotation;
  throw new ShoalError('gossip-key-rotation-none', 'No rotation of the gossip key is in progress', {
    hint: 'Show the keys: shoal gossip-key ls',
  });
}

/**
 * Stops waiting for these nodes while they are offline or don't report their keys.
 * @throws ShoalError `failed_precondition` if no rotation runs
 */
export function ignoreNodes(ring: KeyRing, nodes: readonly string[]): KeyRing {
  const rotation = requireRunning(ring);
  const ignored = [...new Set([...rotation.ignored, ...nodes])].sort();
  return { ...ring, rotation: { ...rotation, ignored } };
}

/**
 * Ends the rotation. Its keys stay installed, and no rotation follows for nodes that were removed before.
 *
 * @throws ShoalError `failed_precondition` if none runs, or some nodes may already have dropped the old key
 */
export function abortRotation(ring: KeyRing, at: number): KeyRing {
  const rotation = requireRunning(ring);
  if (rotation.stage === 'removing') {
    throw new ShoalError(
      'gossip-key-rotation-finishing',
      'The rotation can no longer be aborted: every member uses the new key, and the old one is being removed',
      { hint: 'To replace the key again: shoal gossip-key rotate' },
    );
  }
  return { ...ring, rotation: { ...rotation, stage: 'aborted', stageAt: at, endedAt: at }, removals: [] };
}

/** Records that a node is about to be removed, so that a rotation follows. */
export function noteRemoval(ring: KeyRing, removal: Removal): KeyRing {
  return { ...ring, removals: [...forgetRemoval(ring, removal).removals, removal] };
}

/** Forgets the removal of a node that wasn't removed after all. */
export function forgetRemoval(ring: KeyRing, { node, enrolledAt }: Removal): KeyRing {
  const removals = ring.removals.filter((it) => it.node !== node || it.enrolledAt !== enrolledAt);
  return { ...ring, removals };
}

/** Forgets removals that didn't happen because the controller was killed before. */
export function forgetUndoneRemovals(ring: KeyRing, seen: KeyObservation): KeyRing {
  const removals = ring.removals.filter((removal) => isGone(removal, seen));
  return removals.length === ring.removals.length ? ring : { ...ring, removals };
}

function isGone({ node, enrolledAt }: Removal, { members }: KeyObservation): boolean {
  return members.get(node)?.enrolledAt !== enrolledAt;
}

/**
 * Computes the next ring, at most one step further. Returns the same ring if there is nothing to do.
 *
 * The result must be stored before it is sent to anyone, so that a controller that was killed at any point
 * can continue by calling this again. After each step, all members that aren't ignored can still read each
 * other's messages.
 */
export function advance(ring: KeyRing, seen: KeyObservation, options: MachineOptions): KeyRing {
  const rotation = runningRotation(ring);
  if (rotation === null) return beginForRemovals(ring, seen, options);
  const { at } = seen;
  if (rotationWaits(ring, seen).length > 0) {
    if (rotation.usedByAllSince === null) return ring;
    return { ...ring, rotation: { ...rotation, usedByAllSince: null } };
  }
  if (rotation.stage === 'installing') {
    return { ...withPrimary(ring, rotation.to, at), rotation: { ...rotation, stage: 'using', stageAt: at } };
  }
  if (rotation.stage === 'removing') {
    return { ...ring, rotation: { ...rotation, stage: 'done', stageAt: at, endedAt: at } };
  }
  const since = rotation.usedByAllSince;
  // Start again if the clock was set back, which would otherwise extend the wait.
  if (since === null || since > at) return { ...ring, rotation: { ...rotation, usedByAllSince: at } };
  if (at - since < options.settleMs) return ring;
  const keys = ring.keys.filter(({ fingerprint }) => fingerprint === rotation.to);
  return { ...ring, keys, rotation: { ...rotation, stage: 'removing', stageAt: at, usedByAllSince: null } };
}

/** When `advance` is due because of time alone, ms since the epoch. */
export function nextDeadline(ring: KeyRing, settleMs: number): number | undefined {
  const since = runningRotation(ring)?.usedByAllSince ?? null;
  return since === null ? undefined : since + settleMs;
}

/** Removed nodes know the cluster's keys. One rotation covers all nodes removed since the last one. */
function beginForRemovals(ring: KeyRing, seen: KeyObservation, options: MachineOptions): KeyRing {
  const gone = ring.removals.filter((removal) => isGone(removal, seen));
  const [first] = gone;
  if (first === undefined) return ring;
  const names = gone.map(({ node }) => node).join(', ');
  const reason = `${gone.length === 1 ? 'node' : 'nodes'} ${names} removed`;
  const removals = ring.removals.filter((removal) => !isGone(removal, seen));
  return beginRotation({ ...ring, removals }, { ...options, at: seen.at, by: first.by, reason, ignored: [] });
}
