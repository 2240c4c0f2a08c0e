import type { KeySettings } from '@shoal/common';
import { type KeySet, keyIn, type NewKey } from './key-set.js';
import type { Confirmation } from './machine.js';

export const minute = 60_000;

export const settings: KeySettings = {
  algorithm: 'RS256',
  rotateEveryMs: null,
  cacheMs: 5 * minute,
  tokenMs: 60 * minute,
};

/** A key without key material. */
export function keyNamed(kid: string, createdAt = 0): NewKey {
  return { kid, algorithm: 'RS256', certificate: '', sealedKey: '', createdAt, createdBy: 'ann' };
}

/** What a service with this version in force confirms. */
export function running(set: KeySet): Confirmation & { readonly serves: readonly string[] } {
  return { current: keyIn(set, 'current')?.kid ?? '', serves: set.keys.map(({ kid }) => kid) };
}

/** `a previous, b current` */
export function statesOf({ keys }: KeySet): string {
  return keys.map(({ kid, state }) => `${kid} ${state}`).join(', ');
}
