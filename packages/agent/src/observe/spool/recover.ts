import { type FileHandle, open, readdir, readFile, stat, unlink } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { listIfExists } from '@shoal/common';
import type { Logger } from 'pino';
import { markLost } from '../../host/mirrored-file.js';
import type { Position, SpoolHeader } from './entry.js';
import {
  isSegmentName,
  recoverSegment,
  replaySegment,
  type Segment,
  type SegmentState,
  segmentPath,
} from './segment.js';
import { newSpoolId, type SpoolId } from './spool-ids.js';

/** An opened or new spool. */
export interface OpenedSpool {
  readonly id: string;
  /** Oldest first, never empty. */
  readonly ids: SpoolId[];
  readonly isNew: boolean;
  readonly createdAt: number;
  readonly positions: Map<string, Position>;
  /** Oldest first, never empty. `current` writes to the last one. */
  readonly segments: Segment[];
  readonly current: FileHandle;
  readonly last: number;
  readonly acked: number;
}

/**
 * Opens the spool in a directory, or creates one. Only the newest segment is read, because its header
 * summarizes all earlier ones. A segment with an unreadable header is renamed.
 */
export async function openSpoolFiles(directory: string, now: number, logger: Logger): Promise<OpenedSpool> {
  const names = (await readdir(directory)).filter(isSegmentName).sort();
  while (names.length > 0) {
    const newest = join(directory, names.at(-1) ?? '');
    const state = await recoverSegment(newest);
    if (state !== undefined) return await reopen(directory, names, state);
    logger.error({ file: newest }, 'a spool segment cannot be read and was renamed');
    await markLost(newest);
    names.pop();
  }
  const id = newSpoolId(now);
  const header = { spool: id, created: now, next: 1, acked: 0, positions: {} };
  const { segment, file } = await createSegment(directory, header);
  return {
    id,
    ids: [{ id, first: 1 }],
    isNew: true,
    createdAt: now,
    positions: new Map(),
    segments: [segment],
    current: file,
    last: 0,
    acked: 0,
  };
}

/** The positions of the spool in a directory, without changing it. Undefined if there is none. */
export async function savedPositions(directory: string): Promise<Map<string, Position> | undefined> {
  const newest = (await listIfExists(directory)).filter(isSegmentName).sort().at(-1);
  if (newest === undefined) return undefined;
  const path = join(directory, newest);
  return replaySegment(path, await readFile(path))?.positions;
}

async function reopen(
  directory: string,
  names: readonly string[],
  newest: SegmentState,
): Promise<OpenedSpool> {
  const segments: Segment[] = [];
  for (const [index, name] of names.entries()) {
    if (index === names.length - 1) break;
    const path = join(directory, name);
    const following = Number.parseInt(basename(names[index + 1] ?? name), 10);
    const { size } = await stat(path);
    const segment = { path, first: Number.parseInt(name, 10), last: following - 1, bytes: size };
    if (segment.last <= newest.acked) await unlink(path);
    else segments.push(segment);
  }
  segments.push(newest.segment);
  return {
    id: newest.header.spool,
    ids: newest.ids,
    isNew: false,
    createdAt: newest.header.created,
    positions: newest.positions,
    segments,
    current: await open(newest.segment.path, 'a'),
    last: newest.segment.last,
    acked: newest.acked,
  };
}

/**
 * Creates a segment file and saves its header. On failure the file is deleted and the file system's error
 * thrown.
 */
export async function createSegment(
  directory: string,
  header: SpoolHeader,
): Promise<{ segment: Segment; file: FileHandle }> {
  const path = segmentPath(directory, header.next);
  const file = await open(path, 'ax', 0o600);
  try {
    const data = Buffer.from(`${JSON.stringify(header)}\n`);
    await file.appendFile(data);
    await file.datasync();
    const folder = await open(directory, 'r');
    await folder.sync().finally(() => folder.close());
    return { segment: { path, first: header.next, last: header.next - 1, bytes: data.length }, file };
  } catch (error) {
    await file.close();
    await unlink(path).catch(() => undefined);
    throw error;
  }
}
