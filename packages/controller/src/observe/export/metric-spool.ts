import { mkdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import {
  diskFullBytes,
  type Logger,
  listIfExists,
  messageOf,
  requireSpace,
  writeFileAtomic,
} from '@shoal/common';
import type { Batch, Source } from '@shoal/common/export';
import { type Point, pointsOf, type Snapshot } from './snapshot.js';

export interface MetricSpoolDeps {
  readonly dir: string;
  /** Most disk space. */
  readonly bytes: number;
  readonly onGap: (text: string) => void;
  readonly logger: Logger;
  /** ms since the epoch. */
  readonly now: () => number;
}

/** A snapshot as it is stored. */
export interface PackedSnapshot {
  readonly at: number;
  readonly data: Buffer;
}

interface Entry {
  readonly number: number;
  readonly at: number;
  readonly bytes: number;
  /** Only if it couldn't be written. */
  readonly data?: Buffer;
}

const blockBytes = 4096;
/** Most memory for snapshots that couldn't be written. */
const memoryBytes = 8 * 1024 * 1024;

const fileOf = ({ number, at }: Entry): string => `${number}-${at}.json.gz`;
const inBlocks = (bytes: number): number => Math.ceil(bytes / blockBytes) * blockBytes;

/** Compresses a snapshot. */
export async function packSnapshot(snapshot: Snapshot): Promise<PackedSnapshot> {
  return { at: snapshot.at, data: await promisify(gzip)(JSON.stringify(snapshot)) };
}

/** The snapshots that a destination hasn't got yet, one file each. When it is full, the oldest are deleted. */
export class MetricSpool implements Source<Point> {
  readonly #deps: MetricSpoolDeps;
  /** Oldest first. */
  readonly #entries: Entry[];
  #nextNumber: number;
  #taken: Entry | undefined;
  #isWritable = true;

  private constructor(deps: MetricSpoolDeps, entries: Entry[]) {
    this.#deps = deps;
    this.#entries = entries;
    this.#nextNumber = (entries.at(-1)?.number ?? 0) + 1;
  }

  static async open(deps: MetricSpoolDeps): Promise<MetricSpool> {
    const entries: Entry[] = [];
    const names = await listIfExists(deps.dir);
    for (const name of names) {
      const path = join(deps.dir, name);
      const [, number, at] = /^(\d+)-(\d+)\.json\.gz$/.exec(name) ?? [];
      if (name.endsWith('.tmp')) await rm(path);
      else if (number !== undefined)
        entries.push({ number: Number(number), at: Number(at), bytes: inBlocks((await stat(path)).size) });
    }
    return new MetricSpool(
      deps,
      entries.sort((a, b) => a.number - b.number),
    );
  }

  get backlogMs(): number {
    const [oldest] = this.#entries;
    return oldest === undefined ? 0 : Math.max(0, this.#deps.now() - oldest.at);
  }

  /** Adds a snapshot. If the disk is full, it is kept in memory. One call at a time. */
  async add({ at, data }: PackedSnapshot): Promise<void> {
    const { dir, bytes, logger } = this.#deps;
    const entry = { number: this.#nextNumber++, at, bytes: inBlocks(data.length) };
    try {
      await mkdir(dir, { recursive: true, mode: 0o700 });
      // The controller's state needs the last space.
      requireSpace(dir, diskFullBytes + entry.bytes);
      await writeFileAtomic(join(dir, fileOf(entry)), data);
      this.#entries.push(entry);
      this.#isWritable = true;
    } catch (err) {
      if (this.#isWritable) logger.warn({ err }, 'metrics for export are kept in memory');
      this.#isWritable = false;
      this.#entries.push({ ...entry, data });
    }
    await this.#limit(bytes, () => true, 'the spool was full. Raise spool to outlast longer outages');
    await this.#limit(memoryBytes, (one) => one.data !== undefined, `they couldn't be written to ${dir}`);
  }

  async take(): Promise<Batch<Point> | undefined> {
    const [entry] = this.#entries;
    this.#taken = entry;
    if (entry === undefined) return undefined;
    const path = join(this.#deps.dir, fileOf(entry));
    const done = (): Promise<void> => this.#remove(entry);
    try {
      const text = await promisify(gunzip)(entry.data ?? (await readFile(path)));
      return { items: pointsOf(JSON.parse(text.toString()) as Snapshot), done };
    } catch (thrown) {
      this.#deps.onGap(`${path} can't be read: ${messageOf(thrown)}`);
      return { items: [], done };
    }
  }

  /** Keeps the newest entry and the one that is being sent, whatever their size. */
  async #limit(most: number, counts: (entry: Entry) => boolean, why: string): Promise<void> {
    const counted = this.#entries.filter(counts);
    let total = counted.reduce((sum, { bytes }) => sum + bytes, 0);
    for (const entry of counted.slice(0, -1)) {
      if (total <= most) return;
      if (entry === this.#taken) continue;
      total -= entry.bytes;
      if (!this.#entries.includes(entry)) continue;
      this.#deps.onGap(why);
      await this.#remove(entry);
    }
  }

  async #remove(entry: Entry): Promise<void> {
    this.#entries.splice(this.#entries.indexOf(entry), 1);
    if (entry.data === undefined) await rm(join(this.#deps.dir, fileOf(entry)), { force: true });
  }
}
