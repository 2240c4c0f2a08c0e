import { closeSync, constants, ftruncate, openSync, write } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { withDiskSlot } from './disk-semaphore.js';

/** Disk operations that can fail; tests replace them. */
export interface DiskIo {
  /** Writes bytes at a position of an open file; returns how many were written. Those are durable. */
  write(file: number, data: Buffer, offset: number, position: number): Promise<number>;
}

const [writeTo, truncate] = [promisify(write), promisify(ftruncate)];

export const realDisk: DiskIo = {
  async write(file, data, offset, position) {
    return (await writeTo(file, data, offset, data.length - offset, position)).bytesWritten;
  },
};

/**
 * Appends to a segment file. Acknowledged data is durable, and failed writes leave nothing behind. The file is
 * only open during a write, because each node has several journals.
 */
export class SegmentWriter {
  readonly #path: string;
  readonly #io: DiskIo;
  #length: number;
  /** A write failed, so there may be bytes after `#length`. */
  #dirty = false;

  private constructor(path: string, length: number, io: DiskIo) {
    this.#path = path;
    this.#length = length;
    this.#io = io;
  }

  /**
   * Creates the file if necessary, and cuts off anything after `length` (an incomplete write). A new file's
   * name is durable when this resolves.
   */
  static async open(path: string, length: number, io: DiskIo): Promise<SegmentWriter> {
    await withDiskSlot(async () => {
      const file = await open(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
      // Appends only sync their own bytes, and a process that was killed may have left others.
      await file
        .truncate(length)
        .then(() => (length > 0 ? file.datasync() : undefined))
        .finally(() => file.close());
      const dir = await open(dirname(path), 'r');
      await dir.sync().finally(() => dir.close());
    });
    return new SegmentWriter(path, length, io);
  }

  /** Durable when it resolves; if it throws, the file is unchanged. */
  append(data: Buffer): Promise<void> {
    return withDiskSlot(() => withFile(this.#path, (file) => this.#append(file, data)));
  }

  async #append(file: number, data: Buffer): Promise<void> {
    if (this.#dirty) {
      await truncate(file, this.#length);
      this.#dirty = false;
    }
    try {
      let written = 0;
      while (written < data.length) {
        const count = await this.#io.write(file, data, written, this.#length + written);
        if (count === 0) throw new Error('the disk took no byte');
        written += count;
      }
    } catch (thrown) {
      this.#dirty = true;
      await truncate(file, this.#length).then(
        () => {
          this.#dirty = false;
        },
        () => undefined,
      );
      throw thrown;
    }
    this.#length += data.length;
  }
}

/**
 * With `O_DSYNC` an append is one task for the thread pool. Handing over a task costs more than opening or closing
 * a file, and thousands of nodes each append a sample every few seconds.
 */
async function withFile(path: string, use: (file: number) => Promise<void>): Promise<void> {
  const file = openSync(path, constants.O_WRONLY | constants.O_DSYNC);
  try {
    await use(file);
  } finally {
    try {
      closeSync(file);
    } catch {
      // Whatever counts as written is durable by now.
    }
  }
}
