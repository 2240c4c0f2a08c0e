import type { RetentionConfig } from '../../base/config/base-config.js';
import type { Write } from '../../base/store/store.js';
import type { Chain } from './chain.js';
import { auditPages, keyOf, sequenceOf } from './entries.js';
import { type Lane, laneOf, lanes, linkTo, numberIn } from './links.js';

/** The share of `retention.bytes` that each lane may use. */
const shares: Readonly<Record<Lane, number>> = { main: 1, attempts: 0.25, viewers: 0.25 };
/** With the chain's state, a transaction has 100 writes. */
const deletedAtOnce = 99;

/** What decides which entries are deleted. */
export interface Pruning {
  readonly retention: RetentionConfig;
  /** The current size of each lane. */
  readonly bytes: Readonly<Record<Lane, number>>;
  /** Ms since the epoch. */
  readonly now: number;
}

/**
 * Deletes the oldest entries of each lane while they are too old or the lane is too large. Damaged entries are
 * kept as evidence. Returns how many were deleted.
 */
export async function pruneAudit(
  chain: Chain,
  { retention, bytes, now }: Pruning,
  signal?: AbortSignal,
): Promise<number> {
  const state = await chain.state();
  const pruned = { ...state.pruned };
  const left = { ...bytes };
  const done = new Set(lanes.filter((lane) => bytes[lane] === 0));
  let removed = 0;
  for await (const page of auditPages(chain.store, { after: keyOf(0), limit: deletedAtOnce }, signal)) {
    const writes: Write[] = [];
    for (const { key, value } of page) {
      const entry = chain.signer.open(value);
      if (entry?.sequence === undefined || entry.sequence !== sequenceOf(key)) continue;
      const lane = laneOf(entry);
      if (entry.sequence <= numberIn(pruned[lane])) continue;
      if (left[lane] <= retention.bytes * shares[lane] && entry.at >= now - retention.ageMs) done.add(lane);
      if (done.has(lane)) continue;
      left[lane] -= key.length + value.length;
      pruned[lane] = linkTo(entry);
      writes.push({ type: 'delete', key });
    }
    if (writes.length > 0) await chain.commit({ writes }, [], { pruned: { ...pruned } });
    removed += writes.length;
    if (done.size === lanes.length) break;
  }
  return removed;
}
