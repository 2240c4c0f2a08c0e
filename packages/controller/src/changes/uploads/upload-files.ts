import { appendFile, mkdir, open, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  diskError,
  fileSha256,
  firstPart,
  formatBytes,
  ignoreMissing,
  listIfExists,
  readParts,
  SerialQueue,
  ShoalError,
  spareBytes,
  syncDirectory,
} from '@shoal/common';

/** A file among the uploads. A complete one is named by its checksum. */
export interface StoredFile {
  readonly file: string;
  readonly bytes: number;
  /** In ms since the epoch. */
  readonly modifiedAt: number;
}

/** A file on its way to a controller. */
export interface Transfer {
  readonly sha256: string;
  readonly bytes: number;
  /** Letters and digits. Senders don't share unfinished files. */
  readonly sender: string;
}

export const freeSpaceHint = 'Remove old releases: shoal upload rm --older-than 30d --force';

/** The name of a transfer's file until it is complete. */
export function partialName({ sha256, sender }: Transfer): string {
  return `${sha256}.${sender}`;
}

/** The uploads on one controller's disk. Inputs and outputs are JSON, so that the leader can call those of followers. */
export class UploadFiles {
  readonly #directory: string;
  /** Nothing may be written between a file's verification and its renaming. */
  readonly #queue = new SerialQueue();

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Includes unfinished files. */
  async list(): Promise<StoredFile[]> {
    const names = await listIfExists(this.#directory);
    return (await Promise.all(names.map((name) => this.#find(name)))).filter((one) => one !== undefined);
  }

  /** The next part as base64, and the size of the whole file. Null: no such file. */
  async read({
    sha256,
    offset,
  }: {
    sha256: string;
    offset: number;
  }): Promise<{ data: string; bytes: number } | null> {
    const found = await this.#find(sha256);
    if (found === undefined) return null;
    const part = await firstPart(readParts(this.#path(sha256), offset));
    return { data: part.toString('base64'), bytes: found.bytes };
  }

  /** What was written so far, unverified. */
  readPartial(transfer: Transfer): AsyncIterable<Uint8Array> {
    return readParts(this.#path(partialName(transfer)), 0);
  }

  /**
   * Appends base64 `data` if the file ends at `offset`. Returns the file's size.
   * @throws ShoalError `upload-no-space`, `upload-damaged`
   */
  write({ offset, data, ...transfer }: Transfer & { offset: number; data: string }): Promise<number> {
    const path = this.#path(partialName(transfer));
    return this.#queue.run(async () => {
      try {
        await mkdir(this.#directory, { recursive: true, mode: 0o700 });
        const had = (await this.#find(partialName(transfer)))?.bytes ?? 0;
        const part = Buffer.from(had === offset ? data : '', 'base64');
        if (had + part.length > transfer.bytes) throw damaged(`has more than ${transfer.bytes} bytes`);
        this.#requireSpace(transfer.bytes - had);
        if (part.length > 0) await appendFile(path, part, { mode: 0o600 });
        return had + part.length;
      } catch (thrown) {
        await rm(path, { force: true });
        throw diskError(thrown, path);
      }
    });
  }

  /**
   * Verifies a transfer, and stores it durably.
   * @throws ShoalError `upload-incomplete`, `upload-damaged`
   */
  commit(transfer: Transfer): Promise<null> {
    const { sha256, bytes } = transfer;
    const path = this.#path(partialName(transfer));
    return this.#queue.run(async () => {
      const had = (await this.#find(partialName(transfer)))?.bytes ?? 0;
      if (had < bytes)
        throw new ShoalError('upload-incomplete', `The upload was cut off after ${had} of ${bytes} bytes`, {
          hint: 'Upload it again. It continues where it stopped.',
        });
      if (had > bytes || (await fileSha256(path)) !== sha256) {
        await rm(path);
        throw damaged("doesn't match its checksum");
      }
      const file = await open(path, 'r+');
      await file.sync().finally(() => file.close());
      await rename(path, this.#path(sha256));
      await syncDirectory(this.#directory);
      return null;
    });
  }

  /** Whether the file is here and intact. A damaged one is removed, so that it can be replaced. */
  verify(sha256: string): Promise<boolean> {
    return this.#queue.run(async () => {
      if ((await this.#find(sha256)) === undefined) return false;
      if ((await fileSha256(this.#path(sha256))) === sha256) return true;
      await rm(this.#path(sha256));
      return false;
    });
  }

  async remove(file: string): Promise<null> {
    await this.#queue.run(() => rm(this.#path(file), { force: true }));
    return null;
  }

  #requireSpace(bytes: number): void {
    const spare = spareBytes(this.#directory);
    if (bytes <= spare) return;
    const message = `The controller's disk is too full: the upload needs ${formatBytes(bytes)}, and ${this.#directory} can take ${formatBytes(spare)}`;
    throw new ShoalError('upload-no-space', message, { hint: freeSpaceHint });
  }

  async #find(file: string): Promise<StoredFile | undefined> {
    try {
      const found = await stat(this.#path(file));
      return found.isFile() ? { file, bytes: found.size, modifiedAt: found.mtimeMs } : undefined;
    } catch (thrown) {
      return ignoreMissing(thrown);
    }
  }

  #path(file: string): string {
    return join(this.#directory, file);
  }
}

function damaged(problem: string): ShoalError {
  return new ShoalError('upload-damaged', `The upload ${problem}, so it was discarded`, {
    hint: "Upload it again, and don't change the file meanwhile.",
  });
}
