import { constants, type FileHandle, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { inDiskTurn } from './disk-turns.js';

/** Disk operations that can fail; tests replace them. */
export interface DiskIo {
  /** Writes bytes at a position; returns how many were written. */
  write(file: FileHandle, data: Buffer, offset: number, position: number): Promise<number>;
  sync(file: FileHandle): Promise<void>;
}

export const realDisk: DiskIo = {
  async write(file, data, offset, position) {
    return (await file.write(data, offset, data.length - offset, position)).bytesWritten;
  },
  sync: (file) => file.datasync(),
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
    await withFile(path, constants.O_CREAT, async (file) => {
      await file.truncate(length);
      const dir = await open(dirname(path), 'r');
      await dir.sync().finally(() => dir.close());
    });
    return new SegmentWriter(path, length, io);
  }

  /** Durable when it resolves; if it throws, the file is unchanged. */
  append(data: Buffer): Promise<void> {
    return withFile(this.#path, 0, (file) => this.#append(file, data));
  }

  async #append(file: FileHandle, data: Buffer): Promise<void> {
    if (this.#dirty) {
      await file.truncate(this.#length);
      this.#dirty = false;
    }
    try {
      let written = 0;
      while (written < data.length) {
        const count = await this.#io.write(file, data, written, this.#length + written);
        if (count === 0) throw new Error('the disk took no byte');
        written += count;
      }
      await this.#io.sync(file);
    } catch (thrown) {
      this.#dirty = true;
      await file.truncate(this.#length).then(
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

function withFile(path: string, flags: number, use: (file: FileHandle) => Promise<void>): Promise<void> {
  return inDiskTurn(async () => {
    const file = await open(path, constants.O_WRONLY | flags, 0o600);
    // Whatever counts as written is durable before this, so a failure to close changes nothing.
    await use(file).finally(() => file.close().catch(() => undefined));
  });
}
