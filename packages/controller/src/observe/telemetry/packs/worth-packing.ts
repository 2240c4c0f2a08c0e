import type { Segment } from '../segment.js';

const kibibyte = 1024;
/** Busy nodes fill a segment before this, ms. */
const longestOpenMs = 300_000;
const quietMs = 10_000;

/**
 * Whether to close a node's open segment for packing. Small packs mean many files. But the open segments of all
 * nodes should only take an eighth of `retainedBytes`. `now`: ms since the epoch.
 */
export function isWorthPacking(
  { bytes, firstReceived, received }: Readonly<Segment>,
  {
    nodes,
    retainedBytes,
    now,
  }: { readonly nodes: number; readonly retainedBytes: number; readonly now: number },
): boolean {
  const share = retainedBytes / 8 / nodes;
  if (bytes < Math.min(512 * kibibyte, Math.max(64 * kibibyte, share))) return false;
  return bytes >= share || now - received >= quietMs || now - firstReceived >= longestOpenMs;
}
