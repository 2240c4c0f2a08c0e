/**
 * The rotation of a set, without I/O. Each function returns the same object if nothing changes. Times are in ms
 * since the epoch.
 */
import { isDeepStrictEqual } from 'node:util';
import { type KeySettings, mostSigningKeys } from '@shoal/common';
import { type KeyRecord, type KeySet, keyIn, type NewKey, type PastKey } from './key-set.js';

const longestHistory = 100;

/** What is known now of a service that uses the set. */
export interface Confirmation {
  /** The kid that it would sign with; empty: unknown. */
  readonly current: string;
  /** The kids that it serves; null: unknown, as on an offline node. */
  readonly serves: readonly string[] | null;
}

/** A set whose first key signs at once: no validator has an older one. */
export function firstSet(name: string, settings: KeySettings, key: NewKey): KeySet {
  const keys = [activated(recordOf(key, settings), key.createdAt)];
  return { name, serial: 1, updatedAt: key.createdAt, settings, keys, history: [] };
}

/** Takes over the spec's settings. A next key of another algorithm is dropped: it has signed nothing. */
export function withSettings(set: KeySet, settings: KeySettings, now: number): KeySet {
  const next = keyIn(set, 'next');
  if (next !== undefined && next.algorithm !== settings.algorithm) {
    const keys = set.keys.filter((key) => key !== next);
    const history = historyWith(set, [next], 'removed', now);
    return {
      ...withSettings({ ...set, keys }, settings, now),
      serial: set.serial + 1,
      updatedAt: now,
      history,
    };
  }
  if (isDeepStrictEqual(set.settings, settings)) return set;
  const keys = set.keys.map((key) => ({
    ...key,
    cacheMs: Math.max(key.cacheMs, settings.cacheMs),
    tokenMs: Math.max(key.tokenMs, settings.tokenMs),
  }));
  const isSameForNodes =
    set.settings.cacheMs === settings.cacheMs && set.settings.tokenMs === settings.tokenMs;
  return { ...(isSameForNodes ? set : raised(set, now)), settings, keys };
}

/** Whether a rotation can start. */
export function hasRoom(set: KeySet): boolean {
  return keyIn(set, 'next') === undefined && set.keys.length < mostSigningKeys;
}

/** When a rotation should start without a request; null: never, or not before another step. */
export function rotatesAt(set: KeySet): number | null {
  const { algorithm, rotateEveryMs } = set.settings;
  const current = keyIn(set, 'current');
  if (current === undefined || !hasRoom(set)) return null;
  if (current.algorithm !== algorithm) return set.updatedAt;
  return rotateEveryMs === null ? null : current.createdAt + rotateEveryMs;
}

/** Starts a rotation, if there is room. */
export function publish(set: KeySet, key: NewKey, now: number): KeySet {
  return hasRoom(set) ? { ...raised(set, now), keys: [...set.keys, recordOf(key, set.settings)] } : set;
}

/** Replaces all keys at once. Whoever has one of them may have the others too. */
export function replaceAll(set: KeySet, key: NewKey, now: number): KeySet {
  const cacheMs = Math.max(...set.keys.map((old) => old.cacheMs));
  const keys = [{ ...activated(recordOf(key, set.settings), now), cacheMs }];
  return { ...raised(set, now), keys, history: historyWith(set, set.keys, 'revoked', now) };
}

/** When a next key may sign, or a previous one may be removed; null until all nodes have confirmed. */
export function dueAt(set: KeySet, { state, confirmedAt, cacheMs, tokenMs }: KeyRecord): number | null {
  if (confirmedAt === null) return null;
  return confirmedAt + (state === 'next' ? Math.max(cacheMs, keyIn(set, 'current')?.cacheMs ?? 0) : tokenMs);
}

/** Whether a step of the rotation is only waiting for confirmations, and this one is missing. */
export function holdsUp(set: KeySet, confirmation: Confirmation, now: number): boolean {
  return set.keys.some(
    (key) => key.state !== 'current' && (dueAt(set, key) ?? now) <= now && !confirms(set, key, confirmation),
  );
}

/** Takes the steps that are due. `all`: one for each service that uses the set, or should. */
export function advance(set: KeySet, all: readonly Confirmation[], now: number): KeySet {
  const isConfirmed = (key: KeyRecord): boolean => all.every((one) => confirms(set, key, one));
  const noted = set.keys.map((key) => {
    if (key.state === 'current') return key;
    if (all.some((one) => contradicts(key, one))) return { ...key, confirmedAt: null };
    return isConfirmed(key) ? { ...key, confirmedAt: key.confirmedAt ?? now } : key;
  });
  const due = noted.filter((key) => (dueAt(set, key) ?? Number.POSITIVE_INFINITY) <= now && isConfirmed(key));
  if (due.length === 0) return isDeepStrictEqual(noted, set.keys) ? set : { ...set, keys: noted };
  const expired = due.filter(({ state }) => state === 'previous');
  const isSwitching = due.length > expired.length;
  const keys = noted
    .filter((key) => !expired.includes(key))
    .map((key) => {
      if (!isSwitching || key.state === 'previous') return key;
      return key.state === 'next' ? activated(key, now) : retired(key, now);
    });
  return { ...raised(set, now), keys, history: historyWith(set, expired, 'removed', now) };
}

/**
 * Joins the set of a restored controller with the copy that the nodes run. The copy decides which key signs.
 * Keys that only the restored controller has used stay published for their tokens, and all waits start again.
 * A revocation that the copy lacks wins, because the copy's keys have leaked.
 */
export function rejoin(restored: KeySet, copy: KeySet): KeySet {
  if (restored.history.some((key) => lacksRevocation(copy, key)))
    return { ...restored, serial: Math.max(restored.serial, copy.serial) + 1 };
  const kidsOf = ({ keys, history }: KeySet): string[] => [...keys, ...history].map(({ kid }) => kid);
  const isAsFar =
    copy.keys.every(({ kid }) => progressOf(restored, kid) >= progressOf(copy, kid)) &&
    !copy.history.some(({ kid }) => restored.keys.some((key) => key.kid === kid));
  if (isAsFar && restored.serial >= copy.serial) return restored;
  // Older keys have dropped out of the copy's history.
  const since = Math.min(...[...copy.keys, ...copy.history].map(({ createdAt }) => createdAt));
  const own = restored.keys
    .filter(
      ({ kid, state, createdAt }) => state !== 'next' && createdAt > since && !kidsOf(copy).includes(kid),
    )
    .map((key) => retired(key, restored.updatedAt));
  const keys = [...own, ...copy.keys].map((key) => ({ ...key, confirmedAt: null }));
  const isAsOnNodes = own.length === 0 && copy.serial > restored.serial;
  return { ...copy, keys, serial: isAsOnNodes ? copy.serial : Math.max(restored.serial, copy.serial) + 1 };
}

/** Whether the key was revoked, and the set knows the key, but neither that revocation nor a later one. */
function lacksRevocation({ keys, history }: KeySet, { kid, state, removedAt }: PastKey): boolean {
  if (state !== 'revoked') return false;
  const past = history.find((key) => key.kid === kid);
  if (past === undefined) return keys.some((key) => key.kid === kid);
  return past.state !== 'revoked' || past.removedAt < removedAt;
}

/** How far a key has come in its life; -1 if the set doesn't know it. */
function progressOf({ keys, history }: KeySet, kid: string): number {
  const key = [...keys, ...history].find((one) => one.kid === kid);
  const state = key?.state === 'removed' && key.activatedAt === null ? 'dropped' : (key?.state ?? '');
  return ['next', 'dropped', 'current', 'previous', 'removed', 'revoked'].indexOf(state);
}

function confirms(set: KeySet, key: KeyRecord, { current, serves }: Confirmation): boolean {
  if (serves === null) return false;
  if (key.state === 'next') return serves.includes(key.kid);
  return current === keyIn(set, 'current')?.kid && serves.includes(current);
}

/** A validator may just have cached a set without the key, or a token may just have been signed with it. */
function contradicts({ state, kid }: KeyRecord, { current, serves }: Confirmation): boolean {
  return state === 'next' ? serves !== null && !serves.includes(kid) : current === kid;
}

function recordOf(key: NewKey, { cacheMs, tokenMs }: KeySettings): KeyRecord {
  return { ...key, state: 'next', activatedAt: null, retiredAt: null, confirmedAt: null, cacheMs, tokenMs };
}

function activated(key: KeyRecord, now: number): KeyRecord {
  return { ...key, state: 'current', activatedAt: now, confirmedAt: null };
}

function retired(key: KeyRecord, now: number): KeyRecord {
  return { ...key, state: 'previous', retiredAt: key.retiredAt ?? now };
}

function raised(set: KeySet, now: number): KeySet {
  return { ...set, serial: set.serial + 1, updatedAt: now };
}

function historyWith(
  set: KeySet,
  gone: readonly KeyRecord[],
  state: PastKey['state'],
  now: number,
): PastKey[] {
  const past = gone.map(({ kid, algorithm, createdAt, createdBy, activatedAt, retiredAt, certificate }) => ({
    // Anyone may have signed with a revoked key, so it proves nothing.
    ...(state === 'removed' && { certificate }),
    ...{ kid, algorithm, createdAt, createdBy, activatedAt, state, removedAt: now },
    retiredAt: retiredAt ?? (activatedAt === null ? null : now),
  }));
  return [...past.reverse(), ...set.history].slice(0, longestHistory);
}
