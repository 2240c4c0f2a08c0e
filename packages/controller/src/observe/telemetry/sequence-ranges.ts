/** Consecutive sequence numbers of a spool; both ends are included. */
export type SequenceRange = readonly [from: number, upto: number];

/**
 * Which records a storage has, by `spoolKey`. A controller only gets records while it leads, so there can be gaps.
 */
export type SequenceRanges = Readonly<Record<string, readonly SequenceRange[]>>;

/** Identifies a spool in the cluster. Node names contain no spaces. */
export function spoolKey(node: string, spool: string): string {
  return `${node} ${spool}`;
}

/** Whether a record is among these. */
export function holds(
  ranges: SequenceRanges | undefined,
  node: string,
  spool: string,
  sequence: number,
): boolean {
  return (
    ranges?.[spoolKey(node, spool)]?.some(([from, upto]) => from <= sequence && sequence <= upto) === true
  );
}

/** The records that are in any of these. */
export function allSequenceRanges(list: readonly SequenceRanges[]): SequenceRanges {
  const all: Record<string, readonly SequenceRange[]> = {};
  for (const ranges of list)
    for (const [key, runs] of Object.entries(ranges)) all[key] = [...(all[key] ?? []), ...runs];
  return all;
}

/** The nodes that these records are from. */
export function nodesOf(ranges: SequenceRanges): string[] {
  return [...new Set(Object.keys(ranges).map((key) => key.slice(0, key.indexOf(' '))))];
}

/** From the first to the last record of a batch; undefined if it is empty. */
export function rangeOf(
  records: readonly { readonly sequence: number; readonly count?: number }[],
): SequenceRange | undefined {
  const [first, last] = [records[0], records.at(-1)];
  return first === undefined || last === undefined
    ? undefined
    : [first.sequence - (first.count ?? 1) + 1, last.sequence];
}
