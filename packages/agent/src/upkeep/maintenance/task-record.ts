import { readIfExists } from '@shoal/common';
import { dataFile } from '../../host/data-files.js';
import { isLost, writeMirrored } from '../../host/mirrored-file.js';
import type { Baseline } from './service-checks.js';

/** How far a task has come. Agents of the previous and the next release read it too. */
interface Progress {
  readonly id: string;
  /** What its handler saved. */
  readonly values: Readonly<Record<string, string>>;
  readonly baseline?: Baseline;
  /** Requests have stopped, and the handler may have changed the host. */
  readonly hasBegun?: boolean;
}

/** The progress of the latest task, kept on disk so that it survives restarts and reboots. */
export class TaskRecord {
  readonly #file: string;
  #progress: Progress;

  private constructor(file: string, progress: Progress) {
    this.#file = file;
    this.#progress = progress;
  }

  /** Continues the task's record, or starts a new one. `isNew`: nothing has to be known of it yet. */
  static async open(dataDir: string, id: string, isNew: boolean): Promise<TaskRecord> {
    const file = dataFile(dataDir, 'task');
    let stored: Progress | null = null;
    try {
      stored = JSON.parse(isLost(file) ? '' : ((await readIfExists(file)) ?? 'null'));
    } catch (cause) {
      if (!isNew) throw new Error(`${file} can't be read, so the task can't continue`, { cause });
    }
    return new TaskRecord(file, stored?.id === id ? stored : { id, values: {} });
  }

  get current(): Progress {
    return this.#progress;
  }

  /** Resolves when the change is on disk. */
  async save(change: Partial<Progress>): Promise<void> {
    this.#progress = { ...this.#progress, ...change };
    await writeMirrored(this.#file, this.#progress);
  }
}
