import { type ErrorReason, ShoalError } from '@shoal/common';
import { refuseWhenFull, refuseWhileRunning, withKey, withPrimary } from './machine.js';
import type { KeyObservation, KeyRing } from './ring.js';
import { describeWaits, membersNotUsing, membersWithout, type Wait } from './waits.js';

/**
 * Installs a new key on all members.
 * @throws ShoalError `conflict` while a rotation runs, `resource_exhausted` if there are too many keys
 */
export function installKey(ring: KeyRing, at: number, newKey: () => string): KeyRing {
  refuseWhileRunning(ring);
  refuseWhenFull(ring);
  return withKey(ring, newKey(), at);
}

/**
 * Finds a key by its fingerprint or the first digits of it.
 * @throws ShoalError `not_found`, or `invalid_input` if several match
 */
export function findKey({ keys }: KeyRing, digits: string): string {
  const found = keys.map(({ fingerprint }) => fingerprint).filter((key) => key.startsWith(digits));
  const [only] = found;
  if (only !== undefined && found.length === 1) return only;
  const hint = 'List them: shoal gossip-key ls';
  if (only === undefined)
    throw new ShoalError('gossip-key-unknown', `There is no gossip key ${digits}`, { hint });
  throw new ShoalError('gossip-key-ambiguous', `Several gossip keys start with ${digits}`, { hint });
}

function refuseFor(waits: readonly Wait[], cause: ErrorReason, what: string): void {
  if (waits.length === 0) return;
  const away = waits.find(({ why }) => why === 'away');
  throw new ShoalError(cause, `${what}: ${describeWaits(waits)}`, {
    hint:
      away === undefined
        ? 'Members usually follow within seconds. Check: shoal gossip-key ls'
        : `Bring ${away.member} back online, remove it (shoal node rm ${away.member}), or continue without it: --ignore ${away.member}`,
  });
}

/**
 * Makes all members encrypt with this key.
 * @throws ShoalError `conflict` while a rotation runs, `failed_precondition` while a member doesn't have it
 */
export function useKey(
  ring: KeyRing,
  fingerprint: string,
  seen: KeyObservation,
  ignored: readonly string[],
): KeyRing {
  refuseWhileRunning(ring);
  if (ring.keys[0]?.fingerprint === fingerprint) return ring;
  refuseFor(
    membersWithout(fingerprint, seen, ignored),
    'gossip-key-not-everywhere',
    `Key ${fingerprint} can't be used yet`,
  );
  return withPrimary(ring, fingerprint, seen.at);
}

/**
 * Makes all members drop this key.
 *
 * @throws ShoalError `conflict` while a rotation runs; `failed_precondition` if it is the primary key, while
 * a member doesn't use the primary key yet, or for `settleMs` after the primary key changed
 */
export function removeKey(
  ring: KeyRing,
  fingerprint: string,
  seen: KeyObservation,
  options: { readonly ignored: readonly string[]; readonly settleMs: number },
): KeyRing {
  refuseWhileRunning(ring);
  const [primary] = ring.keys;
  if (primary === undefined || primary.fingerprint === fingerprint) {
    throw new ShoalError(
      'gossip-key-primary',
      `Key ${fingerprint} is the primary key, so it can't be removed`,
      {
        hint: 'Use another one first: shoal gossip-key use FINGERPRINT',
      },
    );
  }
  refuseFor(
    membersNotUsing(primary.fingerprint, seen, options.ignored),
    'gossip-key-in-use',
    `Key ${fingerprint} is still needed`,
  );
  const leftMs = (primary.primarySince ?? 0) + options.settleMs - seen.at;
  if (leftMs > 0 && leftMs <= options.settleMs) {
    const seconds = Math.ceil(leftMs / 1000);
    throw new ShoalError(
      'gossip-key-recently-used',
      `Messages encrypted with key ${fingerprint} may still be in transit`,
      {
        hint: `Try again in ${seconds} s.`,
      },
    );
  }
  return { ...ring, keys: ring.keys.filter((key) => key.fingerprint !== fingerprint) };
}
