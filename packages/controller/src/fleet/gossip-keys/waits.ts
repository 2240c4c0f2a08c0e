import { type GossipKeyState, type GossipKeyWait, listed } from '@shoal/common';
import type { Presence } from '../nodes/observed-node.js';
import { type KeyObservation, type KeyRing, type Rotation, runningRotation } from './ring.js';

/** A member that isn't ready: the next step could cut it off. */
export interface Wait {
  readonly member: string;
  readonly why: GossipKeyWait;
}

/**
 * Members whose reported keys don't satisfy `is`. Members that are offline or don't report their keys are
 * included unless `isExcused` excludes them, because their gossip can still be running.
 */
function waitsFor(
  { members }: KeyObservation,
  isExcused: (member: string, presence: Presence) => boolean,
  is: (keys: GossipKeyState) => boolean,
  otherwise: GossipKeyWait,
): Wait[] {
  const waits: Wait[] = [];
  for (const [member, { presence, keys }] of members) {
    if (presence !== 'connected') {
      if (!isExcused(member, presence)) waits.push({ member, why: 'away' });
    } else if (keys === null) {
      if (!isExcused(member, presence)) waits.push({ member, why: 'silent' });
    } else if (!is(keys)) waits.push({ member, why: otherwise });
  }
  return waits;
}

function among(names: readonly string[]): (name: string) => boolean {
  const set = new Set(names);
  return (name) => set.has(name);
}

/** Members that couldn't read messages encrypted with this key. */
export function membersWithout(
  fingerprint: string,
  seen: KeyObservation,
  ignored: readonly string[],
): Wait[] {
  return waitsFor(seen, among(ignored), ({ held }) => held.includes(fingerprint), 'lacks-new');
}

/** Members that encrypt, or may encrypt, with another key. */
export function membersNotUsing(
  fingerprint: string,
  seen: KeyObservation,
  ignored: readonly string[],
): Wait[] {
  return waitsFor(seen, among(ignored), ({ primary }) => primary === fingerprint, 'uses-old');
}

/**
 * Members that still have a key that isn't in the ring. Offline members aren't waited for: they drop the key
 * when they reconnect.
 */
function membersWithOldKeys(
  { keys: ring }: KeyRing,
  seen: KeyObservation,
  ignored: readonly string[],
): Wait[] {
  const known = new Set(ring.map(({ fingerprint }) => fingerprint));
  const isIgnored = among(ignored);
  const isExcused = (member: string, presence: Presence) => presence === 'offline' || isIgnored(member);
  return waitsFor(seen, isExcused, ({ held }) => held.every((key) => known.has(key)), 'holds-old');
}

function waitsOf(rotation: Rotation, ring: KeyRing, seen: KeyObservation): Wait[] {
  if (rotation.stage === 'installing') return membersWithout(rotation.to, seen, rotation.ignored);
  if (rotation.stage === 'using') return membersNotUsing(rotation.to, seen, rotation.ignored);
  return membersWithOldKeys(ring, seen, rotation.ignored);
}

/** Members that the current stage of the rotation is waiting for; empty if none runs. */
export function rotationWaits(ring: KeyRing, seen: KeyObservation): Wait[] {
  const rotation = runningRotation(ring);
  return rotation === null ? [] : waitsOf(rotation, ring, seen);
}

const words: Readonly<Record<GossipKeyWait, string>> = {
  away: 'is offline',
  silent: "doesn't report its keys",
  'lacks-new': "doesn't have the key",
  'uses-old': 'uses another key',
  'holds-old': 'still has the old key',
};
const named = 5;

/** Lists the members with reasons: `web2 is offline, web3 doesn't have the key`. */
export function describeWaits(waits: readonly Wait[]): string {
  return listed(
    waits.map(({ member, why }) => `${member} ${words[why]}`),
    named,
  );
}
