import type { Logger } from 'pino';
import { messageOf } from '../../base/errors/message-of.js';
import { Backoff } from '../../base/time/backoff.js';
import type { Destination, Outcome } from './destination.js';
import type { Gap, Source } from './source.js';

/** What can be exported. */
export type ExportData = 'logs' | 'metrics';

export interface SenderDeps<T> {
  readonly name: string;
  readonly data: ExportData;
  readonly source: Source<T>;
  readonly destination: Destination<T>;
  readonly gaps: Gaps;
  readonly logger: Logger;
  /** ms since the epoch. */
  readonly now: () => number;
  /** Resolves early when the signal aborts. */
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
}

/** How one kind of data gets to one destination. Counts are since the sender's start. */
export interface SenderState {
  readonly name: string;
  readonly data: ExportData;
  readonly sent: number;
  readonly dropped: number;
  readonly gaps: number;
  readonly backlogMs: number;
  /** Undefined if the last request succeeded. */
  readonly failure: { readonly since: number; readonly tries: number; readonly reason: string } | undefined;
  readonly lastDrop: { readonly at: number; readonly reason: string } | undefined;
  readonly lastGap: Gap | undefined;
}

/** The gaps that a source found. */
export interface Gaps {
  count: number;
  last?: Gap;
}

const mostItems = 5000;
/** Repeated server errors don't shrink requests below this. */
const fewItems = 100;
const stepMs = 1000;
const slowMs = 10_000;
/** How long a request in progress can delay the stop, ms. If it is cut off, its items are sent again later. */
const graceMs = 2000;
/** Repeated drops are logged at most this often, ms. */
const logEveryMs = 60_000;

/** Sends a source's data to a destination in order, one request at a time. It holds one batch in memory. */
export class Sender<T> {
  readonly #deps: SenderDeps<T>;
  readonly #stopping = new AbortController();
  readonly #cutOff = new AbortController();
  readonly #backoff = new Backoff();
  #running: Promise<void> | undefined;
  /** Most items of a request. It is halved when one is too large, times out or fails twice, and grows slowly. */
  #limit = mostItems;
  #sent = 0;
  #dropped = 0;
  #failure: SenderState['failure'];
  #lastDrop: SenderState['lastDrop'];
  #dropLoggedAt = Number.NEGATIVE_INFINITY;

  constructor(deps: SenderDeps<T>) {
    this.#deps = deps;
  }

  get state(): SenderState {
    const { name, data, source, gaps } = this.#deps;
    return {
      name,
      data,
      sent: this.#sent,
      dropped: this.#dropped,
      gaps: gaps.count,
      backlogMs: source.backlogMs,
      failure: this.#failure,
      lastDrop: this.#lastDrop,
      lastGap: gaps.last,
    };
  }

  start(): void {
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    const timer = setTimeout(() => this.#cutOff.abort(), graceMs);
    await this.#running;
    clearTimeout(timer);
  }

  async #run(): Promise<void> {
    const { source } = this.#deps;
    while (!this.#stopping.signal.aborted) {
      try {
        await source.maintain?.();
        const batch = await source.take();
        if (batch === undefined) await this.#wait(stepMs);
        else if (await this.#deliver(batch.items)) await batch.done();
      } catch (thrown) {
        await this.#failed({ reason: messageOf(thrown) });
      }
    }
    await source.close?.();
  }

  /** Returns false if it was stopped before all items were accepted or dropped. */
  async #deliver(items: readonly T[]): Promise<boolean> {
    let left = items;
    while (left.length > 0 && !this.#cutOff.signal.aborted) {
      const part = left.slice(0, this.#limit);
      const outcome = await this.#send(part);
      if (outcome.isTooLarge && part.length > 1) {
        this.#limit = Math.ceil(part.length / 2);
        continue;
      }
      if (outcome.isServerError && this.#failure !== undefined && part.length > fewItems)
        this.#limit = Math.ceil(part.length / 2);
      const { retry = [], dropped = outcome.isTooLarge ? 1 : 0, reason = '' } = outcome;
      this.#sent += part.length - retry.length - dropped;
      if (dropped > 0) this.#drop(dropped, reason);
      left = [...retry, ...left.slice(part.length)];
      if (retry.length === 0) this.#succeeded();
      else await this.#failed(outcome);
      if (retry.length > 0 && this.#stopping.signal.aborted) break;
    }
    return left.length === 0;
  }

  async #send(items: readonly T[]): Promise<Outcome<T>> {
    const startedAt = this.#deps.now();
    try {
      return await this.#deps.destination(items, this.#cutOff.signal);
    } catch (thrown) {
      // A slow server may need less at once.
      if (this.#deps.now() - startedAt >= slowMs) this.#limit = Math.ceil(items.length / 2);
      // Node.js reports one error for each address of a host.
      return {
        retry: items,
        reason: messageOf(thrown instanceof AggregateError ? thrown.errors[0] : thrown),
      };
    }
  }

  #succeeded(): void {
    if (this.#failure !== undefined) this.#deps.logger.info('export works again');
    this.#failure = undefined;
    this.#backoff.reset();
    this.#limit = Math.min(mostItems, Math.ceil(this.#limit * 1.05));
  }

  #drop(count: number, reason: string): void {
    const at = this.#deps.now();
    this.#dropped += count;
    this.#lastDrop = { at, reason };
    if (at - this.#dropLoggedAt < logEveryMs) return;
    this.#dropLoggedAt = at;
    this.#deps.logger.warn({ count, reason }, 'export rejected, data dropped');
  }

  async #failed({ reason = '', retryAfterMs }: Outcome<T>): Promise<void> {
    if (this.#stopping.signal.aborted) return;
    const { since, tries } = this.#failure ?? { since: this.#deps.now(), tries: 0 };
    if (tries === 0) this.#deps.logger.warn({ reason }, 'export failed, will retry');
    this.#failure = { since, tries: tries + 1, reason };
    await this.#wait(this.#backoff.next(retryAfterMs));
  }

  async #wait(ms: number): Promise<void> {
    const { signal } = this.#stopping;
    for (let left = ms; left > 0 && !signal.aborted; left -= stepMs) {
      await this.#deps.sleep(Math.min(left, stepMs), signal);
      await this.#deps.source.maintain?.();
    }
  }
}
