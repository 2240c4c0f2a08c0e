import { setTimeout as pause } from 'node:timers/promises';
import { type LogSource, noRedactor, type Redactor, SerialQueue } from '@shoal/common';
import type { Logger } from 'pino';
import { isPattern } from '../host/name-pattern.js';
import type { LogBacklog } from './backlog/log-backlog.js';
import { encodeLines } from './blocks/encode-lines.js';
import type { SpooledLog } from './blocks/spooled-lines.js';
import type { LogExports } from './export/log-exports.js';
import { CpuThrottle } from './host/cpu-throttle.js';
import type { ObservedService } from './model/observed-service.js';
import { LineSampler } from './sampling/line-sampler.js';
import { type SamplingRule, samplingRule } from './sampling/sampling-rule.js';
import type { SandboxWatch } from './sandbox-watch.js';
import type { Spool } from './spool/spool.js';
import { containerSelection } from './tail/container-lines.js';
import { FileTail } from './tail/file-tail.js';
import { JoiningSink } from './tail/joining-sink.js';
import { JournalTail } from './tail/journal-tail.js';
import type { LineSink } from './tail/line-sink.js';
import { PatternTail } from './tail/pattern-tail.js';
import { StdoutBuffer } from './tail/stdout-buffer.js';
import { CountedPositions } from './traffic/counted-positions.js';
import { CountingTail, type Tail } from './traffic/counting-tail.js';
import type { Traffic } from './traffic/traffic.js';

/** What the collector needs. */
export interface LogCollectorOptions {
  readonly spool: Spool<SpooledLog>;
  readonly logger: Logger;
  /** Removes what must not leave the host. Default: nothing. */
  readonly redactor?: () => Redactor;
  /** Counts the requests in log lines. */
  readonly traffic?: Traffic;
  /** How far requests were counted before. Default: not at all. */
  readonly counted?: CountedPositions;
  /** Resolves when more requests can be counted. Default: at once. */
  readonly settled?: () => Promise<void>;
  /** Slows the lines down while the services need the processor. Default: by this host's load. */
  readonly throttle?: Pick<CpuThrottle, 'delayMs' | 'charge'>;
  /** Measures the lag, and drops lines that must make room. Default: none. */
  readonly backlog?: LogBacklog;
  /** Has the spools of sources that go to a collector. It is closed by `stop`. Default: none do. */
  readonly exports?: LogExports;
  /** Reads each line before it is spooled. Default: none. */
  readonly sandbox?: Pick<SandboxWatch, 'read'>;
  readonly now?: () => number;
}

/** Runs a tail for each log source of the services in force. Lines go to a spool. */
export class LogCollector {
  readonly #spool: Spool<SpooledLog>;
  readonly #logger: Logger;
  readonly #traffic: Traffic | undefined;
  readonly #counted: CountedPositions;
  readonly #settled: () => Promise<void>;
  readonly #throttle: Pick<CpuThrottle, 'delayMs' | 'charge'>;
  readonly #backlog: LogBacklog | undefined;
  readonly #exports: LogExports | undefined;
  readonly #sandbox: LogCollectorOptions['sandbox'];
  readonly #now: () => number;
  readonly #redactor: () => Redactor;
  readonly #tails = new Map<string, Tail>();
  readonly #outputs = new Map<string, (line: string) => void>();
  readonly #work = new SerialQueue();
  /** A renamed service's logs are read on from the same positions. */
  readonly #originalNames = new Map<string, string>();
  /** By service. Those of removed services stay for their last lines. */
  readonly #sampling = new Map<string, SamplingRule | undefined>();

  constructor(options: LogCollectorOptions) {
    this.#spool = options.spool;
    this.#logger = options.logger;
    this.#traffic = options.traffic;
    this.#counted = options.counted ?? new CountedPositions();
    this.#settled = options.settled ?? (() => Promise.resolve());
    this.#throttle = options.throttle ?? new CpuThrottle();
    this.#backlog = options.backlog;
    this.#exports = options.exports;
    this.#sandbox = options.sandbox;
    this.#now = options.now ?? Date.now;
    this.#redactor = options.redactor ?? (() => noRedactor);
  }

  /** Starts and stops tails for exactly these services. Unchanged sources continue. */
  async update(services: readonly ObservedService[]): Promise<void> {
    return this.#work.run(() => this.#reconcile(services));
  }

  /** A line of a supervised process's output. Dropped if no source of the service reads it. */
  processOutput(service: string, line: string): void {
    this.#outputs.get(service)?.(line);
  }

  async stop(): Promise<void> {
    await this.#work.run(async () => {
      this.#traffic?.follow([]);
      await this.#stopTails(() => true);
      await this.#exports?.close();
    });
  }

  async #reconcile(services: readonly ObservedService[]): Promise<void> {
    this.#traffic?.follow(services);
    const wanted = new Map<string, { service: string; source: LogSource }>();
    for (const { service, originalName = service, logs, logPolicy } of services) {
      this.#originalNames.set(service, originalName);
      this.#sampling.set(service, logPolicy?.sample && samplingRule(logPolicy.sample));
      for (const source of logs) wanted.set(JSON.stringify([service, source]), { service, source });
    }
    await this.#exports?.update(services);
    await this.#stopTails((id) => {
      const next = wanted.get(id);
      if (next === undefined) return true;
      // A process's output has no position to move, and would be lost meanwhile.
      return !next.source.stdout && this.#exports?.mustMove(next.service, next.source.source) === true;
    });
    await this.#exports?.moveSources();
    for (const [id, { service, source }] of wanted) {
      if (this.#tails.has(id)) continue;
      const tail = this.#tailOf(service, source);
      this.#tails.set(id, tail);
      tail.start();
    }
  }

  async #stopTails(mustStop: (id: string) => boolean): Promise<void> {
    for (const [id, tail] of this.#tails) {
      if (!mustStop(id)) continue;
      this.#tails.delete(id);
      await tail.stop();
    }
  }

  #tailOf(service: string, source: LogSource): Tail {
    if (source.stdout === true) return this.#outputOf(service, source);
    if (source.traffic === undefined) return this.#joiningTail(service, source);
    return this.#countingTail(service, source);
  }

  #originalName(service: string): string {
    return this.#originalNames.get(service) ?? service;
  }

  #joiningTail(service: string, source: LogSource): Tail {
    const sink = new JoiningSink(this.#sink(service, source));
    const reader = this.#reader(service, source, sink);
    return { start: () => reader.start(), stop: () => reader.stop().then(() => sink.settle()) };
  }

  #reader(service: string, source: LogSource, sink: LineSink): Tail {
    const key = keyOf(this.#originalName(service), source);
    const logger = this.#logger;
    if (source.file === undefined) {
      const container = source.container && containerSelection(this.#originalName(service), source.container);
      return new JournalTail({ unit: source.unit ?? service, container, key, sink, logger });
    }
    const isAwaited = () =>
      source.traffic !== undefined && !source.isCalls && this.#traffic?.isAwaited(service) === true;
    const options = {
      path: source.file,
      keyPrefix: key,
      sink,
      logger,
      isAwaited,
      opensAhead: this.#backlog?.isBounded(source) === true,
    };
    return isPattern(source.file) ? new PatternTail(options) : new FileTail(options);
  }

  #outputOf(service: string, source: LogSource): Tail {
    const sampler = new LineSampler(source, () => this.#sampling.get(service));
    const sink = sampler.labeling(this.#sink(service, source));
    const joining = source.traffic === undefined ? new JoiningSink(sink) : undefined;
    const output = joining === undefined ? { sink } : { sink: joining, flush: () => joining.flush() };
    const onDrop = () => this.#backlog?.addDropped({ lines: 1, at: this.#now() });
    const buffer = new StdoutBuffer({ ...output, onDrop, logger: this.#logger, service, now: this.#now });
    return {
      start: () =>
        this.#outputs.set(service, (line) => {
          // Count it first, because waiting lines may be dropped.
          const request = this.#traffic?.line(service, source, line);
          if (sampler.keeps(request)) buffer.push(line);
        }),
      stop: async () => {
        this.#outputs.delete(service);
        await buffer.stop();
      },
    };
  }

  #countingTail(service: string, source: LogSource): Tail {
    const key = keyOf(this.#originalName(service), source);
    const sampler = new LineSampler(source, () => this.#sampling.get(service));
    return new CountingTail({
      sink: this.#sink(service, source, sampler),
      hasRoom: () => this.#spoolOf(service, source).hasRoom && this.#throttle.delayMs === 0,
      open: (sink) => this.#reader(service, source, sink),
      isOwn: (other) => (key.endsWith(':') ? other.startsWith(key) : other === key),
      counted: this.#counted,
      count: (line) =>
        sampler.counted(line, this.#traffic?.line(service, source, line.text, line.at, line.after)),
      settled: this.#settled,
    });
  }

  #spoolOf(service: string, { source }: LogSource): Spool<SpooledLog> {
    return this.#exports?.spoolOf(service, source) ?? this.#spool;
  }

  #sink(service: string, source: LogSource, sampler?: LineSampler): LineSink {
    const toSpool = this.#spoolSink(service, source);
    const sink = sampler?.filtering(toSpool) ?? toSpool;
    return (
      this.#backlog?.sinkOf(`${service}/${source.source}`, sink, source.traffic && this.#counted) ?? sink
    );
  }

  #spoolSink(service: string, source: LogSource): LineSink {
    const spool = () => this.#spoolOf(service, source);
    const parser = source.parser ?? 'plain';
    const origin = { v: service, s: source.source, ...(parser === 'plain' ? {} : { x: parser }) };
    return {
      append: async (lines, signal) => {
        this.#sandbox?.read(service, lines, (text) => this.#redactor().text(text));
        const encode = () => encodeLines(lines, origin, this.#redactor(), this.#now());
        // A process's output can't wait in a file.
        if (source.stdout === true) return spool().append(encode(), signal);
        const { delayMs } = this.#throttle;
        if (delayMs > 0) await pause(delayMs, undefined, { signal });
        await spool().append(this.#throttle.charge(encode), signal);
      },
      mark: (moved) => spool().mark(moved),
      positions: (prefix) => new Map([...spool().positions].filter(([key]) => key.startsWith(prefix))),
      since: this.#spool.createdAt,
    };
  }
}

/** Key of the position in a journal, or start of the keys for files. */
function keyOf(service: string, { file, source }: LogSource): string {
  return file === undefined ? `j:${service}/${source}` : `f:${service}/${source}:`;
}
