import type { ApiTokenUse, ApiTokenView, ProgramRights } from '@shoal/common';
import type { Store } from '../../base/store/store.js';
import { suspensionOf } from '../access/suspension.js';
import type { AdminReference } from '../access/users.js';

/** One value of a token. Times are ms since the epoch. */
export interface TokenValue {
  /** Of the secret. */
  readonly hash: string;
  readonly issuedAt: number;
  readonly issuedBy: string;
  /** Who issued it, or took it over. Absent for `admin-credentials.json`, which belongs to no user. */
  readonly owner?: AdminReference;
  readonly expiresAt: number;
  readonly lastUse: ApiTokenUse | null;
}

/** An API token in the store. */
export interface TokenRecord {
  readonly name: string;
  /** It stays through rotations, and differs for a later token with this name. */
  readonly id: string;
  readonly rights: ProgramRights;
  readonly current: TokenValue;
  /** The value before the last rotation. It expires with the grace period. */
  readonly previous?: TokenValue;
}

const longestWarningMs = 14 * 86_400_000;

/** A value is `expiring` in its last 14 days, or the last quarter of its lifetime if that is shorter. */
export function stateOf({ issuedAt, expiresAt }: TokenValue, now: number): 'active' | 'expiring' | 'expired' {
  if (now >= expiresAt) return 'expired';
  return expiresAt - now <= Math.min(longestWarningMs, (expiresAt - issuedAt) / 4) ? 'expiring' : 'active';
}

/** The token without its hashes. */
export async function tokenView(
  store: Store,
  { name, rights, current, previous }: TokenRecord,
  now: number,
): Promise<ApiTokenView> {
  const { issuedAt, issuedBy, expiresAt, lastUse } = current;
  const isInGrace =
    previous !== undefined && now < previous.expiresAt && !(await suspensionOf(store, name, previous));
  const isSuspended = now < expiresAt && (await suspensionOf(store, name, current));
  return {
    name,
    ...rights,
    state: isSuspended ? 'suspended' : stateOf(current, now),
    issuedAt,
    issuedBy,
    expiresAt,
    lastUse,
    previous: isInGrace ? { expiresAt: previous.expiresAt, lastUse: previous.lastUse } : null,
  };
}
