import { type ConsumerCalls, copyString, hostName, readIfExists, writeFileAtomic } from '@shoal/common';
import type { LoggedRequest } from './request-of-line.js';
import { routeOfPath } from './route-of-path.js';

/** Counts of the day of `lastAt`, and of the day before. */
type Days = [last: number, before: number];

interface Row {
  client: string;
  lastAt: number;
  counts: Days;
  /** In the minute of `lastAt`. */
  inMinute: number;
  peaks: Days;
}

const [minuteMs, dayMs] = [60_000, 86_400_000];
const keptMs = 30 * dayMs;
const saveMs = 5 * minuteMs;
/** About 10 MB. Beyond that, new consumers and paths aren't recorded until old ones expire. */
const mostRows = 50_000;
/** So that one consumer can't fill them. */
const mostOfConsumer = 500;

/** The same counts, `days` later. */
const shifted = ([last, before]: Days, days: number): Days =>
  days <= 0 ? [last, before] : [0, days === 1 ? last : 0];
const dayOf = (ms: number): number => Math.floor(ms / dayMs);

/** What each consumer has called in the last 30 days, so that a plan can name whom it breaks. */
export class ConsumerUse {
  readonly #now: () => number;
  /** By consumer, and there by `SERVICE METHOD HOST PATH`. */
  #consumers = new Map<string, { lastAt: number; readonly rows: Map<string, Row> }>();
  #rows = 0;
  #path: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** `at`: when it was answered, ms since the epoch. */
  count(
    service: string,
    { consumer, status, method, host, path, client = '' }: LoggedRequest,
    at: number,
  ): void {
    if (!consumer || (!this.#consumers.has(consumer) && this.#consumers.size >= mostRows)) return;
    const own = this.#consumers.get(consumer) ?? { lastAt: 0, rows: new Map<string, Row>() };
    if (own.lastAt === 0) this.#consumers.set(copyString(consumer), own);
    own.lastAt = Math.max(own.lastAt, at);
    this.#timer ??= setTimeout(() => void this.save(), saveMs).unref();
    const route = status < 400 && path !== undefined ? routeOfPath(path) : undefined;
    if (route === undefined) return;
    const key = `${service} ${method} ${host} ${route}`;
    let row = own.rows.get(key);
    if (row === undefined) {
      if (this.#rows >= mostRows || own.rows.size >= mostOfConsumer) return;
      row = { client: '', lastAt: at, counts: [0, 0], inMinute: 0, peaks: [0, 0] };
      own.rows.set(copyString(key), row);
      this.#rows += 1;
    }
    if (Math.floor(at / minuteMs) > Math.floor(row.lastAt / minuteMs)) {
      const days = dayOf(at) - dayOf(row.lastAt);
      Object.assign(row, { inMinute: 0, counts: shifted(row.counts, days), peaks: shifted(row.peaks, days) });
    }
    if (row.client !== client) row.client = copyString(client);
    row.lastAt = Math.max(row.lastAt, at);
    row.counts[0] += 1;
    row.inMinute += 1;
    row.peaks[0] = Math.max(row.peaks[0], row.inMinute);
  }

  /** When each consumer last sent a request, whatever the answer. */
  lastUses(): [consumer: string, at: number][] {
    return [...this.#consumers].map(([consumer, { lastAt }]) => [consumer, lastAt]);
  }

  /** At one load balancer. */
  calls(service: string): ConsumerCalls[] {
    const today = dayOf(this.#now());
    return [...this.#consumers].flatMap(([consumer, { rows }]) =>
      [...rows].flatMap(([key, { client, lastAt, counts, peaks }]) => {
        const [of, method = '', host = '', path = ''] = key.split(' ');
        if (of !== service) return [];
        const [[last, before], peak] = [
          shifted(counts, today - dayOf(lastAt)),
          Math.max(...shifted(peaks, today - dayOf(lastAt))),
        ];
        return {
          consumer,
          method,
          host: hostName(host),
          path,
          client,
          lastAt,
          count: last + before,
          peakPerSecond: peak / 60,
        };
      }),
    );
  }

  /** Reads what an earlier agent has saved there. A damaged file only costs these figures. */
  async load(path: string): Promise<void> {
    this.#path = path;
    await Promise.try(async () => {
      const saved = JSON.parse((await readIfExists(path)) ?? '[]') as [string, number, [string, Row][]][];
      this.#consumers = new Map(
        saved.map(([consumer, lastAt, rows]) => [consumer, { lastAt, rows: new Map(rows) }]),
      );
    }).catch(() => undefined);
    this.#expire();
  }

  /** Does nothing unless there is something new. Never rejects. */
  async save(): Promise<void> {
    if (this.#timer === undefined || this.#path === undefined) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#expire();
    const saved = [...this.#consumers].map(([consumer, { lastAt, rows }]) => [consumer, lastAt, [...rows]]);
    await writeFileAtomic(this.#path, JSON.stringify(saved)).catch(() => undefined);
  }

  #expire(): void {
    const since = this.#now() - keptMs;
    this.#rows = 0;
    for (const [consumer, { lastAt, rows }] of this.#consumers) {
      for (const [key, row] of rows) if (row.lastAt < since) rows.delete(key);
      if (lastAt < since) this.#consumers.delete(consumer);
      this.#rows += rows.size;
    }
  }
}
