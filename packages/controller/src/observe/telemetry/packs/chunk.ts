import { deflateSync, inflateSync } from 'node:zlib';
import type { BlockHeader, Columns } from '../block.js';
import type { LineBlock } from '../log-line.js';
import { bloomOf } from './bloom.js';
import { decodeColumns, mergeColumns } from './columns.js';
import type { RequiredMatch } from './prefilter.js';
import { type TextParts, textParts } from './text-parts.js';

/** Consecutive blocks as compressed `Columns`. Their details begin with a `BlockTable` as JSON and a line end. */
export interface Chunk extends Columns {
  /** The words of texts, stored fields, services and sources. */
  readonly bloom: Buffer;
  /** About how long the text is when decompressed. Earlier versions didn't record it. */
  readonly inflated?: number | undefined;
  /** Present if it is one block of `CompressedLines` instead. `crc`: the CRC-32 of its details. */
  readonly whole?: (Pick<BlockHeader, 'spool' | 'shared'> & { readonly crc: number }) | undefined;
}

/** A block of a segment, with its position there. */
interface TableRow {
  readonly header: Pick<BlockHeader, 'spool' | 'shared' | 'received' | 'count'>;
  readonly offset: number;
  /** Both only in a thinned pack; see `LineBlock`. */
  readonly segment?: number;
  readonly indexes?: readonly number[];
}

interface BlockTable {
  readonly spools: readonly string[];
  /** Offset and time of arrival are steps from the block before. */
  readonly blocks: readonly (readonly [
    offset: number,
    received: number,
    spool: number,
    shared: number,
    lines: number,
  ])[];
  /** Both only in a thinned pack: the segment of each block, and the step of each line's index in its block. */
  readonly segments?: readonly number[];
  readonly indexSteps?: readonly (readonly number[])[];
}

/** Level 6 makes text an eighth smaller, but takes three times as long. */
const level = 3;
const outputBytes = 64 * 1024;

/** `lines`: those of all blocks, in order. */
export function encodeChunk(blocks: readonly TableRow[], lines: readonly Columns[]): Chunk {
  const { details, text, names } = mergeColumns(lines);
  const others = [
    ...names.kinds.flat(),
    ...(names.fields ?? []).flatMap((fields) => Object.values(fields || {})),
  ];
  return {
    text: deflateSync(text, { level, memLevel: 9, chunkSize: outputBytes }),
    details: deflateSync(Buffer.concat([Buffer.from(`${JSON.stringify(tableOf(blocks))}\n`), details])),
    inflated: text.length,
    bloom: bloomOf(text, others),
  };
}

function tableOf(blocks: readonly TableRow[]): BlockTable {
  const spools = [...new Set(blocks.map(({ header }) => header.spool))];
  return {
    spools,
    blocks: blocks.map(({ offset, header }, index) => [
      offset - (blocks[index - 1]?.offset ?? 0),
      header.received - (blocks[index - 1]?.header.received ?? 0),
      spools.indexOf(header.spool),
      header.shared ? 1 : 0,
      header.count,
    ]),
    ...(blocks[0]?.segment !== undefined && {
      segments: blocks.map(({ segment = 0 }) => segment),
      indexSteps: blocks.map(({ indexes = [] }) =>
        indexes.map((index, row) => index - (indexes[row - 1] ?? 0)),
      ),
    }),
  };
}

/** `bytes`: about how long the text is. Throws if the data is damaged. */
export function decodeText(text: Buffer, bytes: number): TextParts {
  return textParts(inflateSync(text, { chunkSize: Math.max(bytes + 1, 1024) }));
}

/** `text`: from `decodeText`, or empty. `traces`: see `decodeColumns`. Throws if the data is damaged. */
export function decodeChunk(
  segment: number,
  compressed: Buffer,
  text: TextParts,
  traces?: (hasFields: boolean) => readonly RequiredMatch[],
): LineBlock[] {
  const data = inflateSync(compressed);
  const lineEnd = data.indexOf(0x0a);
  const { spools, blocks, segments, indexSteps } = JSON.parse(
    data.toString('utf8', 0, lineEnd),
  ) as BlockTable;
  const all = decodeColumns(data.subarray(lineEnd + 1), text, traces);
  let [row, next, offset, received] = [0, 0, 0, 0];
  return blocks.map(([offsetStep, receivedStep, spool, shared, length], block) => {
    const [firstRow, first] = [row, next];
    row += length;
    while ((all.indexes[next] ?? row) < row) next += 1;
    offset += offsetStep;
    received += receivedStep;
    const header = { spool: spools[spool] ?? '', received };
    const original = runningSums(indexSteps?.[block] ?? []);
    return {
      segment: segments?.[block] ?? segment,
      offset,
      lines: all.lines.slice(first, next),
      indexes: all.indexes.slice(first, next).map((index) => original[index - firstRow] ?? index - firstRow),
      header: shared === 1 ? { ...header, shared: true } : header,
    };
  });
}

function runningSums(steps: readonly number[]): number[] {
  const sums: number[] = [];
  for (const step of steps) sums.push((sums.at(-1) ?? 0) + step);
  return sums;
}
