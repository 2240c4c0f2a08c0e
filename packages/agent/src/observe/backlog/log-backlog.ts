import {
  type Logger,
  type LogShipping,
  type LogSource,
  logShippingWarnings,
  messageOf,
  SerialQueue,
} from '@shoal/common';
import { systemClock } from '../../host/clock.js';
import { untilNextRound } from '../../host/next-round.js';
import type { ObservedService } from '../model/observed-service.js';
import type { Position } from '../spool/entry.js';
import type { Spool } from '../spool/spool.js';
import { asFilePosition, type FilePosition } from '../tail/fingerprint.js';
import type { LineSink } from '../tail/line-sink.js';
import type { CountedPositions } from '../traffic/counted-positions.js';
import { type Dropped, DroppingSink } from './dropping-sink.js';
import { FileBacklog, type Reader } from './file-backlog.js';
import { QueueAge } from './queue-age.js';

/** What the backlog needs. */
export interface LogBacklogOptions {
  /** Size limit of a bounded log file; may be infinite. */
  readonly maxFileBytes: number;
  /** Undefined while logs aren't collected. */
  readonly spool: () => Pick<Spool<unknown>, 'bytes' | 'acked' | 'last'> | undefined;
  readonly logger: Logger;
  readonly now?: () => number;
}

/** Time between two checks, milliseconds. */
const checkMs = { usual: 2000, urgent: 250 };

/** The log lines that wait on this host: bounds their files, and knows how far shipping is behind and what it dropped. */
export class LogBacklog {
  /** Called when a warning about the status begins or ends. */
  onWarningsChanged: () => void = () => undefined;
  readonly #options: Required<LogBacklogOptions>;
  /** By `service/source`. Those of removed sources stay, so that the total of dropped lines doesn't fall. */
  readonly #readers = new Map<string, Reader>();
  #files = new Map<string, { readonly name: string; readonly path: string; readonly backlog: FileBacklog }>();
  readonly #spoolAge = new QueueAge();
  readonly #checking = new SerialQueue();
  #timer: NodeJS.Timeout | undefined;
  #lag = { lagBytes: 0, lagSeconds: 0 };
  #dropped: Dropped = { lines: 0, at: 0 };
  #trimProblem = '';
  #warnings = '';

  constructor(options: LogBacklogOptions) {
    this.#options = { now: Date.now, ...options };
  }

  /** The lag is that of the last check. */
  get status(): LogShipping {
    const dropped = [this.#dropped, ...[...this.#readers.values()].map(({ sink }) => sink.dropped)];
    return {
      ...this.#lag,
      droppedLines: dropped.reduce((sum, { lines }) => sum + lines, 0),
      droppedAtMs: Math.max(...dropped.map(({ at }) => at)),
      trimProblem: this.#trimProblem,
    };
  }

  /** Whether the files of this source have a size limit. */
  isBounded({ bounded }: LogSource): boolean {
    return bounded === true && Number.isFinite(this.#options.maxFileBytes);
  }

  /** Watches the files of exactly these services. */
  observe(services: readonly ObservedService[]): void {
    const before = this.#files;
    this.#files = new Map();
    for (const { service, logs } of services) {
      for (const { source, file: path, bounded, reopenedBy } of logs) {
        if (path === undefined) continue;
        const maxBytes = bounded === true ? this.#options.maxFileBytes : Number.POSITIVE_INFINITY;
        const name = `${service}/${source}`;
        const id = `${name} ${maxBytes} ${path} ${reopenedBy}`;
        this.#files.set(
          id,
          before.get(id) ?? { name, path, backlog: new FileBacklog(path, maxBytes, reopenedBy) },
        );
      }
    }
  }

  /** The sink for the tail of `name`, which is `service/source`. `counted`: only if its lines are requests. */
  sinkOf(name: string, next: LineSink, counted?: CountedPositions): LineSink {
    const sink = new DroppingSink(next, `d:${name}`, this.#options.now);
    this.#readers.set(name, {
      sink,
      sent: () => filePositions(sink.positions(`f:${name}:`)),
      counted: () => filePositions(counted?.of((key) => key.startsWith(`f:${name}:`)) ?? new Map()),
    });
    // Other sinks copy these members.
    return {
      since: sink.since,
      append: (lines, signal) => sink.append(lines, signal),
      mark: (moved) => sink.mark(moved),
      positions: (prefix) => sink.positions(prefix),
    };
  }

  /** Adds lines that were dropped before they reached a sink. */
  addDropped({ lines, at }: Dropped): void {
    this.#dropped = { lines: this.#dropped.lines + lines, at: Math.max(this.#dropped.at, at) };
  }

  start(): void {
    this.#checkIn(0);
  }

  async stop(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    await this.#checking.idle();
  }

  #checkIn(ms: number): void {
    this.#timer = setTimeout(async () => {
      const isUrgent = await this.check();
      if (this.#timer === undefined) return;
      this.#checkIn(isUrgent ? checkMs.urgent : untilNextRound(checkMs.usual, systemClock.elapsed()));
    }, ms).unref();
  }

  /** Checks all sources once. Resolves with whether the next check is urgent. */
  check(): Promise<boolean> {
    const { spool, logger, now } = this.#options;
    return this.#checking.run(async () => {
      let [isUrgent, problem] = [false, ''];
      for (const { name, path, backlog } of this.#files.values()) {
        const reader = spool() && this.#readers.get(name);
        // Its tail is about to start.
        if (spool() !== undefined && reader === undefined) continue;
        try {
          if (await backlog.check(reader, now())) isUrgent = true;
        } catch (error) {
          if ((error as NodeJS.ErrnoException).code !== 'ENOENT') problem = `${path}: ${messageOf(error)}`;
        }
      }
      if (problem !== '' && this.#trimProblem === '') logger.error({ problem }, 'trimming a log file failed');
      this.#trimProblem = problem;
      this.#measure(now());
      this.#notify(now());
      return isUrgent;
    });
  }

  #notify(now: number): void {
    const before = this.#warnings;
    this.#warnings = String(logShippingWarnings(this.status, now).map(({ code }) => code));
    if (this.#warnings !== before) this.onWarningsChanged();
  }

  #measure(now: number): void {
    const files = [...this.#files.values()].map(({ backlog }) => backlog);
    const unreadSince = Math.min(
      now,
      ...files.map((file) => file.unreadSince ?? now),
      ...[...this.#readers.values()].map(({ sink }) => sink.behindSince ?? now),
    );
    const { bytes = 0, acked = 0, last = 0 } = this.#options.spool() ?? {};
    const since = Math.min(unreadSince, this.#spoolAge.update(acked, last, unreadSince) ?? now);
    this.#lag = {
      lagBytes: files.reduce((sum, file) => sum + file.unreadBytes, last > acked ? bytes : 0),
      lagSeconds: Math.floor((now - since) / 1000),
    };
  }
}

/** Those of the positions that are in files. */
export function filePositions(positions: ReadonlyMap<string, Position>): FilePosition[] {
  return [...positions.values()].flatMap((position) => asFilePosition(position) ?? []);
}
