import { type Logger, lineCount } from '@shoal/common';
import { type LogItem, toJournalRecord } from './log-line.js';
import type { JournalRecord } from './new-blocks.js';
import { compressedRecord, type Inspection, inspectBlock } from './packs/compressed-lines.js';
import { inWorker } from './search/workers.js';
import type { ReceivedBlock, ReceivedLine } from './storage.js';

/** A write ends with the block that reaches one of these, so that searches and followers get their turn. */
const writeBytes = 2 * 1024 * 1024;
const writeLines = 5000;
/** Less text is inspected faster than it is handed to another thread. */
const inlineBytes = 32 * 1024;

/** The sequence number that a block claims for its last line. */
export function lastSequence(block: ReceivedBlock): number {
  return block.firstSequence + Math.max(lineCount(block), 1) - 1;
}

/**
 * The records of a batch in order, for one write after another. An invalid block becomes one line that reports the loss:
 * if it were refused, its node would send it forever.
 */
export async function* writesOf(
  lines: readonly ReceivedLine[],
  blocks: readonly ReceivedBlock[],
  { node, now, logger }: { readonly node: string; readonly now: number; readonly logger: Logger },
): AsyncGenerator<JournalRecord<LogItem>[]> {
  const single = lines.map((line) => toJournalRecord(line, now));
  if (blocks.length === 0) yield single;
  let next = 0;
  for (const { group, bytes, isLast } of groupsOf(blocks)) {
    const inspections = bytes <= inlineBytes ? group.map(inspectBlock) : await inWorker('inspect', group);
    const invalid = inspections.find((inspection) => 'problem' in inspection);
    if (invalid !== undefined)
      logger.error({ node, reason: invalid.problem }, 'invalid block of log lines dropped');
    const records = group.flatMap((block, index) => {
      const first = next;
      while ((single[next]?.sequence ?? Number.POSITIVE_INFINITY) < block.firstSequence) next += 1;
      return [...single.slice(first, next), recordOf(block, inspections[index] as Inspection, now)];
    });
    yield isLast ? records.concat(single.slice(next)) : records;
  }
}

function* groupsOf(
  blocks: readonly ReceivedBlock[],
): Generator<{ group: ReceivedBlock[]; bytes: number; isLast: boolean }> {
  let [start, bytes, lines] = [0, 0, 0];
  for (const [index, block] of blocks.entries()) {
    // Even an empty block takes time.
    bytes += Math.max(block.textBytes, block.text.length, 4096);
    lines += lineCount(block);
    const isLast = index === blocks.length - 1;
    if (!isLast && bytes < writeBytes && lines < writeLines) continue;
    yield { group: blocks.slice(start, index + 1), bytes, isLast };
    [start, bytes, lines] = [index + 1, 0, 0];
  }
}

function recordOf(block: ReceivedBlock, inspection: Inspection, now: number): JournalRecord<LogItem> {
  if ('bloom' in inspection) return compressedRecord(block, inspection.bloom, now);
  // It only takes the first number. With a wrong count, later lines would pass for duplicates.
  const { firstSequence: sequence, service, source, timesMs } = block;
  const line = `Shoal dropped an invalid block of ${lineCount(block)} log lines: ${inspection.problem}`;
  return toJournalRecord(
    { sequence, atMs: timesMs[0] ?? now, service, source, line, fields: { level: 'error' } },
    now,
  );
}
