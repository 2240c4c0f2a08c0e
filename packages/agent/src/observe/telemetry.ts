import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Logger, type Redactor, ShoalError } from '@shoal/common';
import { withinDiskShare } from './backlog/disk-share.js';
import { LogBacklog } from './backlog/log-backlog.js';
import { droppedUnattended } from './backlog/trim-unattended.js';
import type { SpooledLog } from './blocks/spooled-lines.js';
import { LogExports, type LogExportsOptions } from './export/log-exports.js';
import { CpuThrottle } from './host/cpu-throttle.js';
import type { MetricValues } from './host/host-sampler.js';
import { LogCollector } from './log-collector.js';
import type { ObservedService } from './model/observed-service.js';
import { SandboxWatch } from './sandbox-watch.js';
import { Spool } from './spool/spool.js';
import { type SpooledSample, StatCollector } from './stat-collector.js';
import { CountedPositions } from './traffic/counted-positions.js';
import { redactedName } from './traffic/redacted-name.js';
import { Traffic } from './traffic/traffic.js';

/** What waits on disk until the controller has it. */
export interface Spools {
  readonly logs: Spool<SpooledLog>;
  readonly stats: Spool<SpooledSample>;
}

/** What telemetry needs. */
export interface TelemetryOptions extends Pick<LogExportsOptions, 'origin' | 'reveal'> {
  readonly dataDir: string;
  /** Size limit of each spool. */
  readonly maxBytes: number;
  /** Size limit of each bounded log file. */
  readonly maxFileBytes: number;
  /** Time between two samples, milliseconds. */
  readonly intervalMs: number;
  readonly logger: Logger;
  /** Removes secrets from log lines. */
  readonly redactor: () => Redactor;
  readonly observed: () => readonly ObservedService[];
}

/** Size limit for samples on disk: days at one sample every ten seconds, or most of a day with much traffic. */
const statSpoolBytes = 64 * 1024 * 1024;
/** Samples are sent once they are on disk, so this delays them, milliseconds. */
const statSyncMs = 200;

/**
 * Logs, traffic and metrics of this host and its services. Logs are only read in a cluster, because they are
 * for the controller. Metrics are always sampled, also for Prometheus.
 */
export class Telemetry {
  readonly traffic: Traffic;
  readonly backlog: LogBacklog;
  readonly sandbox: SandboxWatch = new SandboxWatch();
  /** Size limit of each spool on this disk. */
  readonly maxBytes: number;
  readonly #options: TelemetryOptions;
  readonly #directory: string;
  #spools: Spools | undefined;
  #logs: LogCollector | undefined;
  #exports: LogExports | undefined;
  #stats: StatCollector | undefined;

  constructor(options: TelemetryOptions) {
    this.#options = options;
    this.#directory = join(options.dataDir, 'spool');
    this.maxBytes = withinDiskShare(options.maxBytes, this.#directory);
    const { maxFileBytes, logger } = options;
    this.backlog = new LogBacklog({ maxFileBytes, logger, spool: () => this.#spools?.logs });
    this.traffic = new Traffic(Date.now, (name) => redactedName(name, options.redactor()));
  }

  get directories(): Readonly<Record<keyof Spools, string>> {
    return { logs: join(this.#directory, 'logs'), stats: join(this.#directory, 'stats') };
  }

  /** Opens the spools. From then on, logs are collected. */
  async open(): Promise<void> {
    await this.traffic.consumerUse.load(join(this.#options.dataDir, 'consumer-use.json'));
    const { logger, redactor, origin, reveal } = this.#options;
    const { maxBytes, backlog } = this;
    backlog.addDropped(await droppedUnattended(this.#directory));
    const logs = await Spool.open<SpooledLog>({
      directory: this.directories.logs,
      maxBytes,
      logger,
    });
    const stats = await Spool.open<SpooledSample>({
      directory: this.directories.stats,
      maxBytes: Math.min(maxBytes, statSpoolBytes),
      syncIntervalMs: statSyncMs,
      logger,
    });
    this.#spools = { logs, stats };
    const counted = new CountedPositions(stats.positions);
    const collector = this.#createStats(counted);
    this.#stats = collector;
    this.#exports = await LogExports.open({
      directory: this.#directory,
      main: logs,
      throttle: new CpuThrottle(),
      maxBytes,
      logger,
      origin,
      reveal,
    });
    this.#logs = new LogCollector({
      exports: this.#exports,
      spool: logs,
      logger,
      redactor,
      traffic: this.traffic,
      counted,
      backlog,
      sandbox: this.sandbox,
      settled: () => collector.settled(),
    });
  }

  #createStats(counted?: CountedPositions): StatCollector {
    const { intervalMs, logger, observed } = this.#options;
    const { traffic } = this;
    const spool = this.#spools?.stats;
    const logs = () => this.backlog.status;
    return new StatCollector({
      logs,
      intervalMs,
      logger,
      observed,
      traffic,
      spool,
      ...(counted && { counted }),
    });
  }

  /** The open spools. */
  get spools(): Spools {
    if (this.#spools === undefined) throw new ShoalError('internal', 'the spools are not open');
    return this.#spools;
  }

  /** Log lines on disk; null if they aren't collected. */
  get waiting(): { readonly bytes: number; readonly waiting: number; readonly hasRoom: boolean } | null {
    if (this.#spools === undefined) return null;
    const { bytes, last, acked, hasRoom } = this.#spools.logs;
    return { bytes, waiting: last - acked, hasRoom };
  }

  /** Why logs don't reach their collectors, for people, by service. */
  get exportProblems(): ReadonlyMap<string, string> {
    return this.#exports?.problems() ?? new Map();
  }

  /** The newest sample. */
  get sample(): MetricValues {
    return this.#stats?.latest?.m ?? {};
  }

  /** Follows the logs of exactly these services. */
  observe(services: readonly ObservedService[]): void {
    this.backlog.observe(services);
    this.sandbox.observe(services);
    void this.#logs?.update(services);
  }

  /** A line that a child process wrote. */
  processOutput(service: string, line: string): void {
    this.#logs?.processOutput(service, line);
  }

  startSampling(): void {
    this.#stats ??= this.#createStats();
    this.#stats.start();
  }

  /** Somebody is looking at the traffic: takes a sample every `everyMs` for the next `forMs`, milliseconds. */
  live(everyMs: number, forMs: number): void {
    this.#stats?.live(everyMs, forMs);
  }

  /** See `StatCollector.setMinInterval`. */
  setMinSampleInterval(ms: number): void {
    this.#stats?.setMinInterval(ms);
  }

  async stopSampling(): Promise<void> {
    await this.#stats?.stop();
  }

  /** Stops collecting logs, and closes the spools. */
  async close(): Promise<void> {
    await this.traffic.consumerUse.save();
    await this.#logs?.stop();
    this.#logs = undefined;
    this.#exports = undefined;
    await this.#stats?.finish();
    const spools = this.#spools;
    this.#spools = undefined;
    await spools?.logs.close();
    await spools?.stats.close();
  }

  /** The node belongs to no cluster: deletes everything that waits for a controller. */
  async delete(): Promise<void> {
    await this.stopSampling();
    await this.close();
    await rm(this.#directory, { recursive: true, force: true });
  }
}
