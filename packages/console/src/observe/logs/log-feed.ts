import type { LogLine } from '@shoal/common';
import { compareLines, logPosition, parseLogPosition } from '@shoal/common/log-cursor';
import { type LogFilter, type SearchLogs, searchPages } from '@shoal/common/log-search';
import { ApiError } from '../../data/api/api-error.js';
import { call } from '../../data/api/operations.js';
import { watch } from '../../data/api/watch.js';
import { createStore, type Store } from '../../data/state/store.js';
import { lineKey, mergeLines } from './log-buffer.js';

/** The lines of a filter, as far as they are loaded. */
export interface FeedState {
  /** In order of time. */
  readonly lines: readonly LogLine[];
  /** The position before which lines aren't loaded yet. undefined: there are no more, or nothing is known yet. */
  readonly older: string | undefined;
  /** `stopped`: by the user, an error, or because the controller can't get further. */
  readonly search: 'running' | 'done' | 'stopped';
  readonly stream: 'none' | 'connecting' | 'live' | 'lost';
  /** Number of new lines that are held back. */
  readonly waiting: number;
  readonly error: ApiError | undefined;
  /** The controllers whose lines are left out. */
  readonly missing: readonly string[] | undefined;
  /** Which logs are sampled, or go elsewhere. */
  readonly notes?: readonly string[];
}

/** New lines push out old ones beyond this number. */
export const liveLimit = 2_000;
/** No older lines are loaded beyond this number. */
export const loadLimit = 5_000;
const firstLines = 200;
const olderLines = 500;
const drawEveryMs = 250;

/** `log.search`, until `signal` aborts. */
export function searchUntil(signal: AbortSignal): SearchLogs {
  return (input) => call('log.search', input, signal);
}

/** Loads the newest lines of a filter, older ones on request, and new ones unless the filter has an end. */
export class LogFeed {
  readonly state: Store<FeedState>;
  readonly #filter: LogFilter;
  readonly #stream = new AbortController();
  #search: AbortController | undefined;
  #waiting: LogLine[] = [];
  #isHeld = false;
  #drawing: ReturnType<typeof setTimeout> | undefined;

  constructor(filter: LogFilter) {
    this.#filter = filter;
    this.state = createStore<FeedState>({
      ...{ lines: [], older: undefined, search: 'running', waiting: 0, error: undefined, missing: undefined },
      stream: filter.until === undefined ? 'connecting' : 'none',
    });
  }

  start(): void {
    if (this.#filter.until === undefined) this.#follow();
    else void this.#load(firstLines);
  }

  stop(): void {
    this.#stream.abort();
    this.#search?.abort();
    clearTimeout(this.#drawing);
  }

  loadOlder(): void {
    void this.#load(this.state.get().lines.length === 0 ? firstLines : olderLines);
  }

  stopSearch(): void {
    this.#search?.abort();
    this.#search = new AbortController();
    this.#change({ search: 'stopped' });
  }

  /** While held, new lines wait, so that nothing moves. */
  setHeld(isHeld: boolean): void {
    this.#isHeld = isHeld;
    if (!isHeld) this.#draw();
  }

  #change(change: Partial<FeedState>): void {
    this.state.set({ ...this.state.get(), ...change });
  }

  async #load(limit: number): Promise<void> {
    this.#search?.abort();
    this.#search = new AbortController();
    const { signal } = this.#search;
    const { older } = this.state.get();
    const query = { ...this.#filter, ...(older === undefined ? {} : { before: older }) };
    this.#change({ search: 'running', error: undefined });
    try {
      let isStuck = false;
      for await (const { lines, next, truncated, missing, notes = [] } of searchPages(
        searchUntil(signal),
        query,
        limit,
      )) {
        if (signal.aborted) return;
        const state = this.state.get();
        isStuck = truncated && next === undefined;
        this.#change({
          lines: mergeLines(state.lines, lines),
          older: isStuck ? state.older : next,
          missing: missing ?? state.missing,
          notes,
        });
      }
      this.#change({ search: isStuck ? 'stopped' : 'done' });
    } catch (thrown) {
      if (!signal.aborted) this.#change({ search: 'stopped', error: ApiError.from(thrown) });
    }
  }

  #follow(): void {
    // The search starts after the stream, so that no line falls between them.
    const enter = (stream: FeedState['stream']): void => {
      this.#change({ stream });
      if (this.#search === undefined) void this.#load(firstLines);
    };
    // After a reconnect, one more than fits, so that drawing notices a gap.
    const input = () => ({
      ...this.#filter,
      backlog: this.state.get().stream === 'connecting' ? 0 : liveLimit + 1,
    });
    const onOpen = (): void => {
      if (this.#search !== undefined) this.#askForMissing();
      enter('live');
    };
    const onRefused = (error: ApiError): void => {
      enter('none');
      this.#change({ error });
    };
    watch(
      'log.watch',
      input,
      { onOpen, onRefused, onLost: () => enter('lost'), onData: (line) => this.#receive(line) },
      this.#stream.signal,
    );
  }

  /** The stream names missing controllers with a line, but there may be none. It reports errors by itself. */
  #askForMissing(): void {
    call('log.search', { until: 1, limit: 1 }, this.#stream.signal).then(
      ({ missing }) => this.#change({ missing }),
      () => undefined,
    );
  }

  #receive(line: LogLine): void {
    if (line.missing !== undefined) this.#change({ missing: line.missing });
    this.#waiting.push(line);
    // One more than fits, so that drawing notices the gap.
    if (this.#waiting.length > liveLimit * 2)
      this.#waiting = mergeLines(this.#waiting, []).slice(-liveLimit - 1);
    this.#drawing ??= setTimeout(() => this.#draw(), drawEveryMs);
  }

  #draw(): void {
    clearTimeout(this.#drawing);
    this.#drawing = undefined;
    if (this.#waiting.length === 0) return;
    const { lines, older } = this.state.get();
    const shown = new Set(lines.map(lineKey));
    // A late line from before the loaded ones is found with the older lines.
    const fitting = this.#waiting.filter(
      (line) =>
        !shown.has(lineKey(line)) && (older === undefined || compareLines(line, parseLogPosition(older)) > 0),
    );
    this.#waiting = this.#isHeld ? fitting : [];
    if (this.#isHeld || fitting.length === 0) {
      this.#change({ waiting: fitting.length });
      return;
    }
    const merged = mergeLines(lines, fitting);
    const first = merged.length > liveLimit ? merged.at(-liveLimit) : undefined;
    if (first !== undefined) this.#search?.abort();
    this.#change({
      lines: merged.slice(-liveLimit),
      waiting: 0,
      ...(first === undefined ? {} : { older: logPosition(first), search: 'done' }),
    });
  }
}
