import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import {
  type Checkpoint__Output,
  jsonObject,
  type KeptCheckpoint,
  type Logger,
  SerialQueue,
  writeFileAtomic,
} from '@shoal/common';
import { dataFile } from '../../host/data-files.js';
import { removeMirrored } from '../../host/mirrored-file.js';

/** The mark's file starts with its Ed25519 signature. */
const signatureBytes = 64;

export function isWholeMark(bytes: Buffer): boolean {
  return jsonObject(bytes.toString('utf8', signatureBytes)) !== undefined;
}

/**
 * Keeps the controller's last checkpoint, which it needs after a restore from a backup. The controller checks
 * what it gets back, so damaged files do no harm.
 */
export class CheckpointFiles {
  readonly #markPath: string;
  readonly #copyPath: string;
  readonly #logger: Logger;
  #kept: KeptCheckpoint = {};
  readonly #saving = new SerialQueue();

  constructor(dataDir: string, logger: Logger) {
    this.#markPath = dataFile(dataDir, 'checkpointMark');
    this.#copyPath = dataFile(dataDir, 'checkpointCopy');
    this.#logger = logger;
  }

  async load(): Promise<void> {
    const bytes = await readFile(this.#markPath).catch(() => undefined);
    if (bytes === undefined) return;
    const mark = { signature: bytes.subarray(0, signatureBytes), payload: bytes.subarray(signatureBytes) };
    this.#kept = { mark, hasCopy: existsSync(this.#copyPath) };
  }

  /** What is on disk, for the hello. */
  get kept(): KeptCheckpoint {
    return this.#kept;
  }

  /** Replaces the checkpoint. After a failure, the controller sends it again on the next connection. */
  keep(checkpoint: Checkpoint__Output): void {
    void this.#saving
      .run(() => this.#save(checkpoint))
      .catch((error: unknown) =>
        this.#logger.warn({ err: error }, "the controller's checkpoint was not saved"),
      );
  }

  async #save({ mark, copy }: Checkpoint__Output): Promise<void> {
    if (mark === null) return;
    if (copy.length > 0) await writeFileAtomic(this.#copyPath, copy);
    else await rm(this.#copyPath, { force: true });
    await writeFileAtomic(this.#markPath, Buffer.concat([mark.signature, mark.payload]));
    // Read back, because the received mark shares its memory with the whole message.
    await this.load();
  }

  /** Resolves when nothing is being written. */
  saved(): Promise<void> {
    return this.#saving.idle();
  }

  /** The encrypted copy of the controller's state; empty if there is none. */
  copy(): Promise<Buffer> {
    return readFile(this.#copyPath).catch(() => Buffer.alloc(0));
  }

  async delete(): Promise<void> {
    await this.#saving.idle();
    for (const path of [this.#markPath, this.#copyPath]) await removeMirrored(path);
  }
}
