import type { LogLine } from '@shoal/common';
import { cursorOf, logLineOf, type PlacedLine } from '../log-line.js';
import { type Inspection, inspectBlock } from '../packs/compressed-lines.js';
import { isDamage } from '../packs/pack-file.js';
import { packSegment } from '../packs/pack-segment.js';
import { type Piece, type SegmentPlace, withPieces } from '../packs/pieces.js';
import { rewritePacks } from '../packs/rewrite-packs.js';
import type { ReceivedBlock } from '../storage.js';
import { type Steps, stepCount } from '../traffic/steps.js';
import { BatchedSelection } from './batched-selection.js';
import { Hits } from './hits.js';
import { createLineFilter, type PlainQuery } from './line-filter.js';

/** A question to one segment of a node. */
export interface SegmentQuery {
  readonly node: string;
  readonly place: SegmentPlace;
  readonly query: PlainQuery;
}

/** `damage`: why a part of the segment was left out. */
export interface Read {
  readonly damage?: string | undefined;
}

/** Work on one segment, or on blocks for it. Inputs and outputs can be sent to another thread. */
export const segmentTasks: {
  readonly search: typeof search;
  readonly count: typeof count;
  readonly pack: typeof packSegment;
  readonly rewrite: typeof rewritePacks;
  readonly inspect: (blocks: readonly ReceivedBlock[]) => Promise<Inspection[]>;
} = {
  search,
  count,
  pack: packSegment,
  rewrite: rewritePacks,
  inspect: async (blocks) => blocks.map(inspectBlock),
};

export type TaskName = keyof typeof segmentTasks;
export type TaskInput<Name extends TaskName> = Parameters<(typeof segmentTasks)[Name]>[0];
export type TaskOutput<Name extends TaskName> = Awaited<ReturnType<(typeof segmentTasks)[Name]>>;

/** The best lines of a segment, see `Hits.lines`. */
async function search({ node, place, query }: SegmentQuery): Promise<Read & { lines: LogLine[] }> {
  const filter = createLineFilter(query);
  const hits = new Hits(query);
  const selection = new BatchedSelection((blocks) => filter.select(node, blocks, hits.period));
  const keep = (found: readonly PlacedLine[]): void => {
    // The best lines come first, so that few others have to be parsed.
    for (const placed of query.oldest ? found : found.toReversed()) {
      if (hits.wants({ at: placed.stored[1], cursor: cursorOf(node, placed) }))
        hits.add(logLineOf(node, placed));
    }
  };
  const damage = await eachPiece(
    place,
    (pieces) => hits.promising(pieces, (piece) => piece),
    async (piece) => {
      if (hits.mayBeAmong(piece)) keep(selection.add(await piece.read(filter)));
    },
  );
  keep(selection.take());
  return { lines: hits.lines, damage };
}

/** The number of matching lines in each step. The query's period must be within the steps. */
async function count({
  node,
  place,
  query,
  steps,
}: SegmentQuery & { steps: Steps }): Promise<Read & { counts: number[] }> {
  const { since = steps.since, until = steps.until - 1 } = query;
  const filter = createLineFilter(query);
  const wanted = { ...filter, needsText: query.search !== undefined || query.grep !== undefined };
  const counts = new Array<number>(stepCount(steps)).fill(0);
  const stepOf = (at: number): number => Math.floor((at - steps.since) / steps.stepMs);
  const add = (at: number, lines: number): void => {
    counts[stepOf(at)] = (counts[stepOf(at)] ?? 0) + lines;
  };
  const selection = new BatchedSelection((blocks) => filter.select(node, blocks, { since, until }));
  const damage = await eachPiece(
    place,
    (pieces) => pieces.filter(({ min, max }) => max >= since && min <= until),
    async (piece) => {
      const { min, max } = piece;
      if (filter.takesAll && min >= since && max <= until && stepOf(min) === stepOf(max))
        add(min, piece.count);
      else for (const { stored } of selection.add(await piece.read(wanted))) add(stored[1], 1);
    },
  );
  for (const { stored } of selection.take()) add(stored[1], 1);
  return { counts, damage };
}

/** Damaged pieces don't stop the others. */
async function eachPiece(
  place: SegmentPlace,
  choose: (pieces: Piece[]) => Piece[],
  use: (piece: Piece) => Promise<void>,
): Promise<Read['damage']> {
  let damage: Read['damage'];
  const note = (thrown: unknown): void => {
    if (!isDamage(thrown)) throw thrown;
    damage = thrown.message;
  };
  await withPieces(place, 0, async (pieces) => {
    for (const piece of choose(pieces)) await use(piece).catch(note);
  }).catch(note);
  return damage;
}
