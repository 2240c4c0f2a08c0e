import type { Logger } from '@shoal/common';
import type { Journal } from '../journal.js';
import type { JournalSet } from '../journal-set.js';
import type { LogItem } from '../log-line.js';
import type { SegmentPlace } from '../packs/pieces.js';
import type { Segment } from '../segment.js';
import { spoolKey } from '../sequence-ranges.js';
import type { LogQuery } from '../storage.js';
import { TimeSlicer } from '../time-slicer.js';
import { fitsNode, type PlainQuery } from './line-filter.js';
import { type SegmentQuery, segmentTasks, type TaskInput, type TaskOutput } from './segment-tasks.js';
import { inWorker, workerCount } from './workers.js';

/** Where and how long to search. */
export interface ScanDeps {
  readonly journals: JournalSet<LogItem>;
  readonly logger: Logger;
  /** Time limit, ms. */
  readonly searchMs: number;
}

/** A segment of a node. */
export interface NodeSegment {
  readonly node: string;
  readonly journal: Journal<LogItem>;
  readonly segment: Readonly<Segment>;
}

const fewSegments = 100;

/** Whether a segment isn't worth another thread. */
export function isSmall({ bytes, inflated = 0 }: SegmentPlace): boolean {
  return bytes + inflated <= 256 * 1024;
}

/** The segments of the nodes that a query includes. */
export function segmentsOf({ journals }: ScanDeps, query: LogQuery): NodeSegment[] {
  return journals.entries
    .filter(([node]) => fitsNode(node, query))
    .flatMap(([node, journal]) => journal.segments.map((segment) => ({ node, journal, segment })));
}

/** The question to a segment. It only has the part of `skip` that concerns its node. */
export function questionTo(
  { node, journal, segment }: NodeSegment,
  { within, skip, ...rest }: LogQuery,
): SegmentQuery {
  const own = journal.runs.map(([spool]) => spoolKey(node, spool)).filter((key) => skip?.[key] !== undefined);
  const query: PlainQuery = {
    ...rest,
    skip: Object.fromEntries(own.map((key) => [key, skip?.[key] ?? []])),
    ...(within && { within: { services: within.services } }),
  };
  return { node, place: journal.placeOf(segment), query };
}

/**
 * Asks a segment, in another thread unless it is one of a few small ones. `among`: how many may be asked. Damage is
 * logged.
 */
export async function ask<Name extends 'search' | 'count'>(
  { logger }: ScanDeps,
  name: Name,
  input: TaskInput<Name>,
  among: number,
): Promise<TaskOutput<Name>> {
  const output = await (isSmall(input.place) && among <= fewSegments
    ? segmentTasks[name](input as never)
    : inWorker(name, input));
  if (output.damage !== undefined)
    logger.error({ node: input.node, reason: output.damage }, 'log lines left out');
  return output as TaskOutput<Name>;
}

/**
 * Visits the segments in order, several at once, while they are wanted. Returns the first one for which there was no
 * time.
 */
export async function scan(
  { searchMs }: ScanDeps,
  segments: readonly NodeSegment[],
  isWanted: (segment: Readonly<Segment>) => boolean,
  visit: (segment: NodeSegment) => Promise<void>,
): Promise<NodeSegment | undefined> {
  const deadline = performance.now() + searchMs;
  const slicer = new TimeSlicer();
  let next = 0;
  let hasFailed = false;
  const lane = async (): Promise<void> => {
    // Each lane visits at least one segment, so that a search that is continued gets further.
    do {
      const segment = segments[next];
      if (segment === undefined) return;
      next += 1;
      if (isWanted(segment.segment)) await visit(segment);
      if (slicer.isOver) await slicer.next();
    } while (!hasFailed && performance.now() < deadline);
  };
  await Promise.all(Array.from({ length: workerCount }, lane)).catch((thrown: unknown) => {
    hasFailed = true;
    throw thrown;
  });
  return segments.slice(next).find(({ segment }) => isWanted(segment));
}
