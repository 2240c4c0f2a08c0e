import { randomBytes } from 'node:crypto';

/**
 * The id under which records are sent, from sequence number `first` up to the next id. Each run of the agent uses
 * a new one: a spool that was restored from an older copy repeats numbers that the controller already has.
 */
export interface SpoolId {
  readonly id: string;
  readonly first: number;
}

/** A new id. Later ones sort after earlier ones, as their records do. `now`: milliseconds since the epoch. */
export function newSpoolId(now: number): string {
  return Math.floor(now).toString(16).padStart(12, '0') + randomBytes(6).toString('hex');
}

/** The ids that are still needed once the records up to `acked` are acknowledged. */
export function idsAfter(ids: readonly SpoolId[], acked: number): SpoolId[] {
  return ids.filter((_, index) => (ids[index + 1]?.first ?? Number.POSITIVE_INFINITY) > acked + 1);
}
