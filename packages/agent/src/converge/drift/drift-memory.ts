import { readFile } from 'node:fs/promises';
import { type Logger, SerialQueue } from '@shoal/common';
import { writeMirrored } from '../../host/mirrored-file.js';
import type { StateFile } from '../model/state-file.js';
import type { KnownDrift } from './drift-ledger.js';

/** The stored drift. */
interface KeptDrift {
  readonly format: 1;
  /** Content hash of the manifest that the host drifted from. */
  readonly hash: string;
  readonly found: readonly KnownDrift[];
}

/** Keeps detected drift over restarts of the agent, in a file of mode 0600 without secrets. */
export class DriftMemory {
  readonly #path: string;
  readonly #state: StateFile;
  readonly #logger: Logger;
  #written = '';
  readonly #writing = new SerialQueue();

  constructor(path: string, state: StateFile, logger: Logger) {
    this.#path = path;
    this.#state = state;
    this.#logger = logger;
  }

  /**
   * Loads the drift from the manifest in force. If the file can't be read, the next check finds the drift
   * again.
   */
  async load(): Promise<readonly KnownDrift[]> {
    try {
      this.#written = await readFile(this.#path, 'utf8');
      const { format, hash, found } = JSON.parse(this.#written) as KeptDrift;
      return format === 1 && hash === this.#state.current.running?.hash ? found : [];
    } catch {
      return [];
    }
  }

  /** Saves the drift if it changed. Never rejects. */
  save(found: readonly KnownDrift[]): Promise<void> {
    const kept: KeptDrift = { format: 1, hash: this.#state.current.running?.hash ?? '', found };
    const text = JSON.stringify(kept);
    if (text !== this.#written && (found.length > 0 || this.#written !== '')) {
      this.#written = text;
      void this.#writing.run(() => this.#write(kept));
    }
    return this.#writing.idle();
  }

  async #write(kept: KeptDrift): Promise<void> {
    try {
      await writeMirrored(this.#path, kept);
    } catch (thrown) {
      this.#logger.warn({ err: thrown }, 'the detected drift could not be saved');
    }
  }
}
