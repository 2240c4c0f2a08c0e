import { setImmediate as nextTurn } from 'node:timers/promises';
import type { EventView } from '@shoal/common';
import type { EventRetentionConfig } from '../../base/config/base-config.js';
import { BoundedQueue } from '../../base/store/bounded-queue.js';
import { decodeJson, getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import type { EventContent } from './event-draft.js';
import { nextEventId } from './event-id.js';
import { type EventFilter, EventIndex, fits } from './event-index.js';

/** An event in the store, key `timeline/<id>`. */
interface StoredEvent extends EventContent {
  readonly id: string;
  readonly at: number;
}

/** How many events are read at once. */
const pageSize = 1000;
/** How many old events are deleted in one transaction. */
const deletedAtOnce = 1000;
/** How many events a follower can be behind. */
const maxLag = 10_000;
const defaultBacklog = 20;

interface Follower {
  readonly filter: EventFilter;
  readonly queue: BoundedQueue<EventView>;
}

/** The stored events. */
export class EventLog {
  readonly #store: Store;
  readonly #retention: EventRetentionConfig;
  readonly #index = new EventIndex();
  readonly #followers = new Set<Follower>();
  /** Id of the newest event; undefined: there is none. */
  #newest: string | undefined;
  /** Resolves when the index has all earlier events. */
  readonly #loaded: Promise<void>;
  #isLoaded = false;

  private constructor(store: Store, retention: EventRetentionConfig, newest: string | undefined) {
    this.#store = store;
    this.#retention = retention;
    this.#newest = newest;
    this.#loaded = this.#load(newest);
    // Each search reports the failure.
    this.#loaded.catch(() => undefined);
  }

  /** The index is read in the background, because that can take a second. */
  static async open(store: Store, retention: EventRetentionConfig): Promise<EventLog> {
    const [newest] = await store.list(keys.timeline, { limit: 1, reverse: true });
    return new EventLog(store, retention, newest && decodeJson<StoredEvent>(newest).id);
  }

  async #load(newest: string | undefined): Promise<void> {
    const events: StoredEvent[] = [];
    let after: string | undefined;
    while (newest !== undefined) {
      const options = { limit: pageSize, ...(after === undefined ? {} : { after }) };
      const page = await this.#store.list(keys.timeline, options);
      // Later events are already in the index.
      for (const entry of page) if (entry.key <= keys.timelineEvent(newest)) events.push(decodeJson(entry));
      after = page.at(-1)?.key;
      if (page.length < pageSize) break;
      await nextTurn();
    }
    this.#index.addEarlier(events);
    this.#isLoaded = true;
  }

  /**
   * Stores events together with other writes, and deletes old events. Calls must not overlap. `now`: ms since
   * the epoch.
   */
  async append(contents: readonly EventContent[], writes: readonly Write[], now: number): Promise<void> {
    const events: StoredEvent[] = [];
    for (const content of contents) {
      events.push({ id: nextEventId(events.at(-1)?.id ?? this.#newest, now), at: now, ...content });
    }
    const old = this.#isLoaded ? this.#index.excess(this.#retention, now, deletedAtOnce) : [];
    await this.#store.transact({
      writes: [
        ...events.map((event) => putJson(keys.timelineEvent(event.id), event)),
        ...old.map((id): Write => ({ type: 'delete', key: keys.timelineEvent(id) })),
        ...writes,
      ],
    });
    this.#newest = events.at(-1)?.id ?? this.#newest;
    this.#index.removeOldest(old.length);
    for (const event of events) {
      this.#index.add(event);
      for (const { filter, queue } of [...this.#followers])
        if (fits(event, filter)) queue.push(viewOf(event));
    }
  }

  /** The newest matching events, newest first. `truncated`: there are older ones. */
  async list(
    filter: EventFilter,
    limit: number,
  ): Promise<{ readonly events: readonly EventView[]; readonly truncated: boolean }> {
    await this.#loaded;
    const ids = this.#index.find(filter, limit + 1);
    return { events: await this.#read(ids.slice(0, limit)), truncated: ids.length > limit };
  }

  async #read(ids: readonly string[]): Promise<EventView[]> {
    const stored = await Promise.all(
      ids.map((id) => getJson<StoredEvent>(this.#store, keys.timelineEvent(id))),
    );
    // An old event may have been deleted in the meantime.
    return stored.flatMap((found) => (found === undefined ? [] : [viewOf(found.value)]));
  }

  /** The newest matching events, oldest first, then new ones until `signal` aborts. */
  async *follow(
    { backlog = defaultBacklog, ...filter }: EventFilter & { readonly backlog?: number },
    signal: AbortSignal,
  ): AsyncGenerator<EventView> {
    await this.#loaded;
    const end = (): void => queue.end();
    const queue: BoundedQueue<EventView> = new BoundedQueue<EventView>(maxLag, () => {
      this.#followers.delete(follower);
      signal.removeEventListener('abort', end);
    });
    const follower = { filter, queue };
    this.#followers.add(follower);
    signal.addEventListener('abort', end);
    if (signal.aborted) end();
    try {
      // The ids are found immediately, so that no event is missing or repeated.
      yield* await this.#read(this.#index.find(filter, backlog).reverse());
      yield* queue;
    } finally {
      end();
    }
  }

  endFollowers(): void {
    for (const { queue } of [...this.#followers]) queue.end();
  }
}

function viewOf({ nodes: _, ...view }: StoredEvent): EventView {
  return view;
}
