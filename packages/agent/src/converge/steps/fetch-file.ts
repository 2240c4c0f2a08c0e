import { createHash, type Hash } from 'node:crypto';
import { constants } from 'node:fs';
import { type FileHandle, open, rm, statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { coded, diskError } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import { StepError, TransientError } from '../../host/step-error.js';
import type { Body, DownloadSource } from './download-source.js';
import { RetryableHttpError } from './http-get.js';

/** What to download, where to, and with which limits. */
export interface FetchOptions {
  readonly source: DownloadSource;
  /** Where the data is collected. An existing part is continued. */
  readonly partial: string;
  readonly maxBytes: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Receives a progress line. */
  readonly output: (line: string) => void;
}

/** A downloaded file. */
export interface Fetched {
  /** In hex. */
  readonly sha256: string;
  readonly size: number;
  /** It arrived in one response. Otherwise its parts may be from different versions. */
  readonly whole: boolean;
}

/** How often a connection may fail in a row without any new data. */
const mostFailures = 4;
const retryMs = 1000;
const reportEveryMs = 5000;

/**
 * Downloads a file. Continues after a broken connection, and also a part that an earlier agent left. Never
 * writes more than `maxBytes`. Rejects with a StepError.
 */
export async function fetchFile(options: FetchOptions): Promise<Fetched> {
  const file = await openPartial(options.partial);
  try {
    const gathered = await Gathered.of(file, options);
    for (let failures = 0; ;) {
      const before = gathered.size;
      try {
        await gathered.take(await options.source.open(gathered.size, options.signal, options.output));
        await file.sync();
        return gathered.result();
      } catch (thrown) {
        if (!(thrown instanceof RetryableHttpError) || options.signal.aborted)
          throw diskError(thrown, options.partial);
        failures = gathered.size > before ? 1 : failures + 1;
        if (failures >= mostFailures) {
          throw new (thrown.transient ? TransientError : StepError)(
            coded('download-failed', { detail: thrown.message }),
          );
        }
        options.output(`${thrown.message}; retrying`);
        await options.clock.sleep(retryMs * failures, options.signal);
      }
    }
  } finally {
    await file.close();
  }
}

/** Opens a regular file that only the agent can access. Anything else at this path is removed. */
async function openPartial(path: string): Promise<FileHandle> {
  const { O_RDWR, O_CREAT, O_NOFOLLOW, O_EXCL } = constants;
  try {
    const file = await open(path, O_RDWR | O_NOFOLLOW);
    const stat = await file.stat();
    if (stat.isFile() && stat.nlink === 1 && stat.uid === process.getuid?.() && (stat.mode & 0o077) === 0) {
      return file;
    }
    await file.close();
  } catch {
    // It doesn't exist, or is a link.
  }
  await rm(path, { force: true, recursive: true });
  return open(path, O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW, 0o600);
}

/** The data so far: on disk and in the checksum. */
class Gathered {
  size = 0;
  #whole = true;
  readonly #file: FileHandle;
  readonly #options: FetchOptions;
  #hash: Hash = createHash('sha256');
  #reportedAt: number;

  private constructor(file: FileHandle, options: FetchOptions) {
    this.#file = file;
    this.#options = options;
    this.#reportedAt = options.clock.now();
  }

  static async of(file: FileHandle, options: FetchOptions): Promise<Gathered> {
    const gathered = new Gathered(file, options);
    if ((await file.stat()).size > options.maxBytes) await file.truncate(0);
    for await (const chunk of file.createReadStream({ autoClose: false, start: 0 })) {
      gathered.#hash.update(chunk as Buffer);
      gathered.size += (chunk as Buffer).length;
    }
    return gathered;
  }

  result(): Fetched {
    return { sha256: this.#hash.copy().digest('hex'), size: this.size, whole: this.#whole };
  }

  /** Appends a response. Starts over if the server does. */
  async take({ isRest, length, chunks, close }: Body): Promise<void> {
    if (!isRest) await this.#startOver();
    this.#whole = this.size === 0;
    const total = Number.isNaN(length) ? undefined : this.size + length;
    try {
      if (total !== undefined) await this.#refuseLarge(total);
      for await (const chunk of chunks) await this.#append(chunk, total);
    } catch (thrown) {
      close?.();
      throw thrown;
    }
  }

  async #startOver(): Promise<void> {
    await this.#file.truncate(0);
    this.size = 0;
    this.#hash = createHash('sha256');
  }

  async #refuseLarge(total: number): Promise<void> {
    const { source, maxBytes, partial } = this.#options;
    if (total > maxBytes) {
      throw new StepError(
        coded('download-too-large', { source: source.name, bytes: total, limit: maxBytes }),
      );
    }
    const { bavail, bsize } = await statfs(dirname(partial));
    const [needed, free] = [total - this.size, bavail * bsize];
    if (needed <= free) return;
    throw new StepError(
      coded('download-no-space', {
        source: source.name,
        needed: megabytes(needed),
        directory: dirname(partial),
        free: megabytes(free),
      }),
    );
  }

  async #append(chunk: Buffer, total: number | undefined): Promise<void> {
    const { source, maxBytes, clock, output } = this.#options;
    if (this.size + chunk.length > maxBytes) {
      throw new StepError(coded('download-exceeds-limit', { source: source.name, limit: maxBytes }));
    }
    for (let written = 0; written < chunk.length;) {
      const { bytesWritten } = await this.#file.write(
        chunk,
        written,
        chunk.length - written,
        this.size + written,
      );
      written += bytesWritten;
    }
    this.#hash.update(chunk);
    this.size += chunk.length;
    if (clock.now() - this.#reportedAt < reportEveryMs) return;
    this.#reportedAt = clock.now();
    output(`${megabytes(this.size)}${total === undefined ? '' : ` of ${megabytes(total)}`} MB`);
  }
}

function megabytes(bytes: number): string {
  return (bytes / 1e6).toFixed(1);
}
