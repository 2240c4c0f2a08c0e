import { readIfExists, SerialQueue } from '@shoal/common';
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

/** An upgrade runs alone, so the agent of another release finds its record at the top. */
type Stored = Progress & { readonly others?: readonly Progress[] };

/** The record of one task. */
export interface TaskRecord {
  readonly current: Progress;
  /** Resolves when the change is on disk. */
  save(change: Partial<Progress>): Promise<void>;
}

/** The progress of the node's tasks, kept in one file so that it survives restarts and reboots. */
export class TaskRecords {
  readonly #file: string;
  readonly #isCurrent: (id: string) => boolean;
  readonly #queue = new SerialQueue();

  /** `isCurrent`: the node still has this task. The records of others are dropped with the next write. */
  constructor(dataDir: string, isCurrent: (id: string) => boolean) {
    this.#file = dataFile(dataDir, 'task');
    this.#isCurrent = isCurrent;
  }

  /** Continues a task's record, or starts a new one. `isNew`: nothing has to be known of it yet. */
  async open(id: string, isNew: boolean): Promise<TaskRecord> {
    const stored = await this.#queue
      .run(() => this.#read())
      .catch((cause: unknown) => {
        if (isNew) return [];
        throw new Error(`${this.#file} can't be read, so the task can't continue`, { cause });
      });
    const record = {
      current: stored.find((one) => one.id === id) ?? { id, values: {} },
      save: (change: Partial<Progress>): Promise<void> => {
        record.current = { ...record.current, ...change };
        return this.#queue.run(() => this.#write(record.current));
      },
    };
    return record;
  }

  async #read(): Promise<Progress[]> {
    const text = isLost(this.#file) ? '' : await readIfExists(this.#file);
    if (text === undefined) return [];
    const { others = [], ...latest }: Stored = JSON.parse(text);
    return [latest, ...others];
  }

  async #write(progress: Progress): Promise<void> {
    const stored = await this.#read().catch(() => []);
    const others = stored.filter(({ id }) => id !== progress.id && this.#isCurrent(id));
    await writeMirrored(this.#file, { ...progress, others } satisfies Stored);
  }
}
