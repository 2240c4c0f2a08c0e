import { type Segment, sizeOnDisk, sourcesOnDisk } from '../segment.js';

/** What remains of a source while the plan is made. */
interface Share {
  readonly key: string;
  bytes: number;
  /** Its part of each deletable segment, oldest first. `newer`: its bytes without this part and older ones. */
  readonly parts: { readonly segment: Readonly<Segment>; readonly newer: number }[];
  /** How many of them are to be deleted. */
  deleted: number;
}

/** Sources that are nearly as large as the largest one leave a pack with it, so that packs are rewritten less often. */
const nearlyAsLarge = 0.85;
/** Packs are merged once there are this many, or no more fit. */
const packsPerMerge = 8;

/**
 * Which sources to delete from which segments, oldest first, to free `excess` bytes. The largest source always loses its
 * oldest lines, which gives max-min fairness. `kept`: segments that count, but can't be deleted.
 */
export function planDeletions(
  deletable: readonly Readonly<Segment>[],
  kept: readonly Readonly<Segment>[],
  excess: number,
): [Readonly<Segment>, string[]][] {
  const byAge = deletable.toSorted((a, b) => a.received - b.received);
  const shares = sharesOf(byAge, kept);
  const plan = new Map<Readonly<Segment>, string[]>();
  for (let freed = 0; freed < excess;) {
    const oldest = oldestOfLargest(shares.values());
    if (oldest === undefined) break;
    for (const key of Object.keys(sourcesOnDisk(oldest.segment))) {
      const share = shares.get(key) as Share;
      for (const { segment, newer } of partsUpTo(share, oldest)) {
        plan.set(segment, [...(plan.get(segment) ?? []), key]);
        freed += share.bytes - newer;
        share.bytes = newer;
        share.deleted += 1;
      }
    }
  }
  return byAge.filter((segment) => plan.has(segment)).map((segment) => [segment, plan.get(segment) ?? []]);
}

function sharesOf(
  byAge: readonly Readonly<Segment>[],
  kept: readonly Readonly<Segment>[],
): Map<string, Share> {
  const shares = new Map<string, Share>();
  for (const [index, segment] of [...kept, ...byAge.toReversed()].entries()) {
    for (const [key, [bytes]] of Object.entries(sourcesOnDisk(segment))) {
      const share = shares.get(key) ?? { key, bytes: 0, parts: [], deleted: 0 };
      shares.set(key, share);
      if (index >= kept.length) share.parts.push({ segment, newer: share.bytes });
      share.bytes += bytes;
    }
  }
  for (const { parts } of shares.values()) parts.reverse();
  return shares;
}

function oldestOfLargest(
  shares: Iterable<Share>,
): { segment: Readonly<Segment>; key: string; bytes: number } | undefined {
  let largest: ReturnType<typeof oldestOfLargest>;
  for (const { key, bytes, parts, deleted } of shares) {
    const part = parts[deleted];
    if (part !== undefined && bytes > (largest?.bytes ?? 0)) largest = { segment: part.segment, key, bytes };
  }
  return largest;
}

/** The parts of a source that are deleted with the oldest part of the largest one. */
function partsUpTo(
  { key, parts, deleted }: Share,
  largest: NonNullable<ReturnType<typeof oldestOfLargest>>,
): Share['parts'] {
  for (let index = deleted; index < parts.length; index += 1) {
    const { segment, newer } = parts[index] as Share['parts'][number];
    if (key !== largest.key && newer < nearlyAsLarge * largest.bytes) break;
    if (segment === largest.segment) return parts.slice(deleted, index + 1);
  }
  return [];
}

/** Which neighbors among a node's thinned packs to merge. `most`: the size of the result, and the time that it covers. */
export function planMerges(
  segments: readonly Readonly<Segment>[],
  most: { readonly bytes: number; readonly ms: number },
): Readonly<Segment>[][] {
  const merges: Readonly<Segment>[][] = [];
  let group: Readonly<Segment>[] = [];
  let bytes = 0;
  for (const segment of segments) {
    const { firstReceived } = group[0] ?? segment;
    if (
      !segment.thinned ||
      bytes + sizeOnDisk(segment) > most.bytes ||
      segment.received - firstReceived > most.ms
    ) {
      if (group.length >= (segment.thinned ? 2 : packsPerMerge)) merges.push(group);
      [group, bytes] = [[], 0];
    }
    if (!segment.thinned) continue;
    group.push(segment);
    bytes += sizeOnDisk(segment);
  }
  return group.length >= packsPerMerge ? [...merges, group] : merges;
}
