import type { ConsumerKeyView } from '@shoal/common';

/** A consumer's API keys as stored, key `consumers/<name>`. A revoked one stays without keys, so that no restore brings them back. */
export interface ConsumerRecord {
  readonly name: string;
  /** ms since the epoch. */
  readonly changedAt: number;
  /** The oldest first. `hash`: SHA-256 in hex. */
  readonly keys: readonly (ConsumerKeyView & { readonly hash: string })[];
}

/** The keys that work at this time. */
export function validKeys(record: ConsumerRecord | undefined, now: number): ConsumerRecord['keys'] {
  return (record?.keys ?? []).filter(({ expiresAt }) => expiresAt === undefined || expiresAt > now);
}
