import { keys } from '../base/store/keys.js';
import type { KeySet } from '../records/signing-keys/key-set.js';
import { rejoin } from '../records/signing-keys/machine.js';
import type { Snapshot } from './snapshot.js';

/** Takes over the copy's signing keys, so that no token loses its key. Yields the changes, for people. */
export function* mergeKeySets(next: Snapshot, copy: Snapshot): Generator<string> {
  for (const newer of copy.under<KeySet>(keys.keySets)) {
    const present = next.value<KeySet>(keys.keySet(newer.name));
    const joined = present === undefined ? newer : rejoin(present, newer);
    if (joined === present) continue;
    next.set(keys.keySet(newer.name), joined);
    yield `Signing key ${newer.name} was ${present === undefined ? 'created' : 'rotated'}`;
  }
}
