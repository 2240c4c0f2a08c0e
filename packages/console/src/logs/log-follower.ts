import type { LogLine } from '@shoal/common';
import type { ApiError } from '../api/api-error.js';
import { call } from '../api/operations.js';
import { watch } from '../api/watch.js';
import { LogBuffer } from './log-buffer.js';
import { logRow, noteRow } from './log-rows.js';

/** Which lines to follow. An empty value matches everything. */
export interface LogFilter {
  readonly node: string;
  readonly service: string;
  readonly source: string;
  readonly grep: string;
}

export interface FollowerHandlers {
  readonly onState: (state: 'connecting' | 'live' | 'lost') => void;
  readonly onRefused: (error: ApiError) => void;
  /** The controllers whose lines are left out. */
  readonly onMissing: (controllers: readonly string[] | undefined) => void;
  /** Number of lines that arrived while paused. */
  readonly onWaiting: (count: number) => void;
  /** Number of lines shown. */
  readonly onShown: (count: number) => void;
}

/** The maximum number of rows on the page. */
export const rowLimit = 2_000;
const backlog = 200;
const drawEveryMs = 120;

/** Follows log lines and adds them to a scrolling element, in batches and up to `rowLimit` rows. */
export class LogFollower {
  readonly #scroller: HTMLElement;
  readonly #filter: LogFilter;
  readonly #handlers: FollowerHandlers;
  readonly #abort = new AbortController();
  readonly #seen = new LogBuffer(rowLimit);
  #waiting: Node[] = [];
  #paused = false;
  #drawing: ReturnType<typeof setTimeout> | undefined;
  /** The last line is in view, and new lines scroll into view. */
  atEnd = true;

  constructor(scroller: HTMLElement, filter: LogFilter, handlers: FollowerHandlers) {
    this.#scroller = scroller;
    this.#filter = filter;
    this.#handlers = handlers;
    scroller.replaceChildren();
  }

  start(): void {
    const { node, service, source, grep } = this.#filter;
    const filters = {
      ...(node === '' ? {} : { node }),
      ...(service === '' ? {} : { service }),
      ...(source === '' ? {} : { source }),
      ...(grep === '' ? {} : { grep }),
    };
    const input = () => {
      const since = this.#seen.resumeAt;
      return since === undefined ? { ...filters, backlog } : { ...filters, since, backlog: rowLimit };
    };
    let lost = false;
    watch(
      'log.watch',
      input,
      {
        onOpen: () => {
          if (lost) this.#queue(noteRow('reconnected'));
          lost = false;
          this.#handlers.onState('live');
          this.#handlers.onMissing(undefined);
          // The stream names missing controllers with a line, but there may be none. It reports errors by itself.
          call('log.search', { until: 1, limit: 1 }, this.#abort.signal).then(
            (found) => this.#noteMissing(found),
            () => undefined,
          );
        },
        onData: (line) => this.#line(line),
        onLost: () => {
          lost = true;
          this.#handlers.onState('lost');
        },
        onRefused: this.#handlers.onRefused,
      },
      this.#abort.signal,
    );
  }

  stop(): void {
    this.#abort.abort();
    clearTimeout(this.#drawing);
  }

  /** While paused, new lines are kept, up to the limit, and nothing scrolls. */
  setPaused(paused: boolean): void {
    this.#paused = paused;
    if (!paused) this.#draw();
  }

  toEnd(): void {
    this.atEnd = true;
    this.#scroller.scrollTop = this.#scroller.scrollHeight;
  }

  #noteMissing({ missing }: Pick<LogLine, 'missing'>): void {
    if (missing !== undefined) this.#handlers.onMissing(missing);
  }

  #line(line: LogLine): void {
    this.#noteMissing(line);
    if (this.#seen.add(line)) this.#queue(logRow(line, this.#filter.node === ''));
  }

  #queue(row: Node): void {
    this.#waiting.push(row);
    if (this.#waiting.length > rowLimit * 1.2) this.#waiting = this.#waiting.slice(-rowLimit);
    this.#drawing ??= setTimeout(() => this.#draw(), drawEveryMs);
  }

  #draw(): void {
    clearTimeout(this.#drawing);
    this.#drawing = undefined;
    if (this.#paused) {
      this.#handlers.onWaiting(this.#waiting.length);
      return;
    }
    const scroller = this.#scroller;
    scroller.append(...this.#waiting);
    this.#waiting = [];
    while (scroller.childElementCount > rowLimit) scroller.firstElementChild?.remove();
    if (this.atEnd) scroller.scrollTop = scroller.scrollHeight;
    this.#handlers.onWaiting(0);
    this.#handlers.onShown(scroller.childElementCount);
  }
}
