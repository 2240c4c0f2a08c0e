import { type FailurePart, type Logger, quoteOf, SerialQueue, type StepEventView } from '@shoal/common';
import { decodeJson, numberKey, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';

/** How many events are kept per rollout. The last one says that later ones were dropped. */
const keptPerRollout = 5000;
/** Longest text of an event, in characters. */
const longestText = 8192;
/** For how many rollouts the number of events stays in memory. */
const keptCounts = 100;
const flushIntervalMs = 1000;
/** Size of the events in one stored value, in characters. */
const chunkChars = 200_000;

/** Output of steps during rollouts, stored at `rollout-events/<revision>/<chunk>` within a second. */
export class StepEvents {
  readonly #store: Store;
  readonly #logger: Logger;
  readonly #timer: NodeJS.Timeout;
  readonly #pending = new Map<number, StepEventView[]>();
  /** Number of stored events and chunks, by revision. */
  readonly #counts = new Map<number, { events: number; chunks: number }>();
  readonly #flushing = new SerialQueue();

  constructor(store: Store, logger: Logger) {
    this.#store = store;
    this.#logger = logger;
    this.#timer = setInterval(() => void this.flush(), flushIntervalMs).unref();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.flush();
  }

  /** Adds an event, whose text has the codes `parts`. Returns it as stored (long texts are cut), or undefined if the rollout has too many. */
  append(event: StepEventView, parts: readonly FailurePart[] = []): StepEventView | undefined {
    const pending = this.#pending.get(event.revision) ?? [];
    const held = (this.#counts.get(event.revision)?.events ?? 0) + pending.length;
    if (held > keptPerRollout) return undefined;
    const text = held === keptPerRollout ? '(later events are not kept)' : event.text.slice(0, longestText);
    const kept = { ...event, text, ...(held < keptPerRollout && quoteOf({ message: text, parts })) };
    pending.push(kept);
    this.#pending.set(event.revision, pending);
    return kept;
  }

  /** All events of a rollout, in the order of arrival. */
  async list(revision: number): Promise<readonly StepEventView[]> {
    const events: StepEventView[] = [];
    const entries = await this.#store.list(keys.rolloutEvents(revision), { limit: 10_000 });
    for (const entry of entries) events.push(...decodeJson<StepEventView[]>(entry));
    return [...events, ...(this.#pending.get(revision) ?? [])];
  }

  /** Writes pending events. */
  async flush(): Promise<void> {
    return this.#flushing.run(() => this.#write());
  }

  async #write(): Promise<void> {
    for (const [revision, events] of [...this.#pending]) {
      try {
        const count = await this.#count(revision);
        const chunk = firstChunk(events);
        const key = `${keys.rolloutEvents(revision)}${numberKey(count.chunks)}`;
        await this.#store.transact({ writes: [putJson(key, chunk)] });
        events.splice(0, chunk.length);
        count.events += chunk.length;
        count.chunks += 1;
        if (events.length === 0) this.#pending.delete(revision);
      } catch (error) {
        this.#logger.warn({ err: error, revision }, 'step events not persisted');
      }
    }
  }

  async #count(revision: number): Promise<{ events: number; chunks: number }> {
    const known = this.#counts.get(revision);
    if (known !== undefined) return known;
    const entries = await this.#store.list(keys.rolloutEvents(revision), { limit: 10_000 });
    const events = entries.reduce((sum, entry) => sum + decodeJson<unknown[]>(entry).length, 0);
    const count = { events, chunks: entries.length };
    if (this.#counts.size >= keptCounts) this.#counts.delete(Math.min(...this.#counts.keys()));
    this.#counts.set(revision, count);
    return count;
  }
}

function firstChunk(events: readonly StepEventView[]): StepEventView[] {
  const chunk: StepEventView[] = [];
  let size = 0;
  for (const event of events) {
    size += event.text.length + 200 + (event.failure ? JSON.stringify(event.failure).length : 0);
    if (chunk.length > 0 && size > chunkChars) break;
    chunk.push(event);
  }
  return chunk;
}
