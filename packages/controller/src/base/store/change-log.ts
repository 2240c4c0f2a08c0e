import { ShoalError } from '@shoal/common';
import { BoundedQueue } from './bounded-queue.js';
import type { Change } from './store.js';

/**
 * How many changes a watcher can be behind, and how many are kept for `fromRevision` while anyone watches.
 */
const keptChanges = 10_000;

interface Watcher {
  readonly prefix: string;
  readonly queue: BoundedQueue<Change>;
}

/** Keeps a store's latest changes in memory and sends them to watchers. */
export class ChangeLog {
  readonly #watchers = new Set<Watcher>();
  readonly #kept: Change[] = [];
  /** Changes committed out of order (group commit), held back until earlier revisions are published. */
  readonly #early = new Map<number, readonly Change[]>();
  /** Newest published revision. */
  #revision: number;
  /** The log contains the changes after this revision. */
  #oldest: number;

  constructor(revision: number) {
    this.#revision = revision;
    this.#oldest = revision;
  }

  /**
   * Publishes the changes of a committed revision. Watchers see revisions in order, regardless of the order
   * of calls.
   */
  committed(revision: number, changes: readonly Change[]): void {
    this.#early.set(revision, changes);
    for (;;) {
      const next = this.#early.get(this.#revision + 1);
      if (next === undefined) return;
      this.#revision += 1;
      this.#early.delete(this.#revision);
      this.#publish(next);
    }
  }

  /** Continues after a revision that another process committed. */
  skipTo(revision: number): void {
    if (revision === this.#revision) return;
    this.#revision = revision;
    this.#forget();
  }

  #publish(changes: readonly Change[]): void {
    if (this.#watchers.size === 0) {
      this.#forget();
      return;
    }
    for (const { prefix, queue } of this.#watchers)
      queue.pushAll(changes.filter(({ key }) => key.startsWith(prefix)));
    for (const change of changes) this.#kept.push(change);
    const dropped = this.#kept.splice(0, this.#kept.length - keptChanges);
    this.#oldest = dropped.at(-1)?.revision ?? this.#oldest;
  }

  /** Values take memory: nothing is kept while nobody watches. */
  #forget(): void {
    this.#kept.length = 0;
    this.#oldest = this.#revision;
  }

  /** See `Store.watch`. */
  watch(
    prefix: string,
    options: { readonly signal: AbortSignal; readonly fromRevision?: number },
  ): AsyncIterable<Change> {
    const { signal, fromRevision } = options;
    const end = (): void => watcher.queue.end();
    const watcher: Watcher = {
      prefix,
      queue: new BoundedQueue<Change>(keptChanges, () => {
        this.#watchers.delete(watcher);
        if (this.#watchers.size === 0) this.#forget();
        signal.removeEventListener('abort', end);
      }),
    };
    this.#watchers.add(watcher);
    signal.addEventListener('abort', end);
    if (signal.aborted) end();
    if (fromRevision !== undefined) this.#replay(watcher, fromRevision);
    return watcher.queue;
  }

  #replay(watcher: Watcher, fromRevision: number): void {
    if (fromRevision < this.#oldest) {
      watcher.queue.fail(
        new ShoalError('store-changes-dropped', `Changes after revision ${fromRevision} are no longer kept`, {
          hint: `The oldest revision to watch from is ${this.#oldest}. Read the current state instead.`,
        }),
      );
      return;
    }
    for (const change of this.#kept) {
      if (change.revision > fromRevision && change.key.startsWith(watcher.prefix)) watcher.queue.push(change);
    }
  }

  /** Ends every watch. */
  close(): void {
    for (const watcher of [...this.#watchers]) watcher.queue.end();
  }
}
