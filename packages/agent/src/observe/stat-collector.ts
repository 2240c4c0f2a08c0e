import { type LogShipping, SerialQueue, serviceMetric } from '@shoal/common';
import type { Logger } from 'pino';
import { type Clock, systemClock } from '../host/clock.js';
import { untilNextRound } from '../host/next-round.js';
import { ContainerSampler } from './containers/container-sampler.js';
import { HostSampler, type MetricValues } from './host/host-sampler.js';
import { readServiceMetrics, type SourceMemory } from './host/service-metrics.js';
import type { ObservedService } from './model/observed-service.js';
import { SampleInterval, timeBetweenSamples } from './sample-pace.js';
import type { Spool } from './spool/spool.js';
import { CountedPositions } from './traffic/counted-positions.js';
import type { SpooledSlot } from './traffic/slot-counts.js';
import type { Traffic } from './traffic/traffic.js';

/** A sample in the spool. */
export interface SpooledSample {
  /** Milliseconds since the epoch. */
  readonly t: number;
  readonly m: MetricValues;
  /** Requests that were counted since the previous sample; absent: none. */
  readonly r?: readonly SpooledSlot[];
}

/** What the collector needs. */
export interface StatCollectorOptions {
  /** Absent in standalone mode, where samples aren't sent. */
  readonly spool?: Spool<SpooledSample> | undefined;
  /** Time between two samples, milliseconds. */
  readonly intervalMs: number;
  readonly observed: () => readonly ObservedService[];
  readonly traffic: Traffic;
  /** How far requests were counted; saved with the samples. */
  readonly counted?: CountedPositions;
  /** Default: samples say nothing about logs. */
  readonly logs?: () => LogShipping;
  readonly logger: Logger;
  readonly sampler?: HostSampler;
  readonly clock?: Pick<Clock, 'now' | 'elapsed'>;
}

/** How often to check whether a sample is needed earlier, milliseconds. */
const checkMs = 2000;
/** Longest wait for the disk when the agent stops, milliseconds. */
const lastWriteMs = 1000;

/**
 * Samples the host, containers and the services' own metrics at regular intervals, and adds the requests that were
 * counted. While requests fail or somebody is looking, there are more samples, with the same metrics of host
 * and services. Samples are dropped while the spool is full; requests wait for the next one.
 */
export class StatCollector {
  readonly #options: StatCollectorOptions;
  readonly #sampler: HostSampler;
  readonly #containers = new ContainerSampler();
  readonly #clock: Pick<Clock, 'now' | 'elapsed'>;
  readonly #counted: CountedPositions;
  readonly #abort = new AbortController();
  readonly #memories = new Map<string, SourceMemory>();
  readonly #interval: SampleInterval;
  /** The interval that ended with the last regular sample. Rates of requests cover it. */
  #coveredMs: number;
  #timer: NodeJS.Timeout | undefined;
  #live: { readonly everyMs: number; readonly until: number } | undefined;
  /** By `Clock.elapsed`: when the last sample was due, and the last with new metrics. */
  #sampledAt = 0;
  #measuredAt = 0;
  #measured: MetricValues = {};
  /** The last of them that were in a sample. */
  #sampled: MetricValues | undefined;
  readonly #measuring = new SerialQueue();
  readonly #saving = new SerialQueue();
  #latest: SpooledSample | undefined;
  #dropped = 0;
  /** A sample wasn't saved. The next agent counts its requests again, unless a later one is saved. */
  #hasUnsaved = false;

  constructor(options: StatCollectorOptions) {
    this.#options = options;
    this.#interval = new SampleInterval(options.intervalMs);
    this.#coveredMs = options.intervalMs;
    this.#sampler = options.sampler ?? new HostSampler();
    this.#clock = options.clock ?? systemClock;
    this.#counted = options.counted ?? new CountedPositions();
  }

  /** The newest sample. */
  get latest(): SpooledSample | undefined {
    return this.#latest;
  }

  /** Samples that were dropped because the spool was full. */
  get dropped(): number {
    return this.#dropped;
  }

  start(): void {
    this.#sampledAt = this.#clock.elapsed();
    this.#measure();
    this.#next();
  }

  /** Stops sampling. Requests are still counted until `finish`. */
  async stop(): Promise<void> {
    clearTimeout(this.#timer);
    this.#abort.abort();
    await this.#measuring.idle();
    await this.#saving.idle();
  }

  /** Saves the requests that were counted since the last sample. */
  async finish(): Promise<void> {
    const { traffic } = this.#options;
    if (!traffic.unsent.isEmpty && !this.#hasUnsaved) await this.#save(AbortSignal.timeout(lastWriteMs));
  }

  /** Somebody is looking at the traffic: takes a sample every `everyMs` for the next `forMs`. */
  live(everyMs: number, forMs: number): void {
    this.#live = everyMs > 0 ? { everyMs, until: this.#clock.elapsed() + forMs } : undefined;
    if (this.#timer !== undefined && !this.#abort.signal.aborted) this.#next();
  }

  /** After the next regular sample, takes them at most every `ms`; 0: as configured. */
  setMinInterval(ms: number): void {
    this.#interval.minMs = ms;
  }

  /** Resolves when more requests can be counted, because not too many wait for the next sample. */
  async settled(): Promise<void> {
    const { spool, traffic } = this.#options;
    if (!traffic.unsent.isFull) return;
    if (spool?.hasRoom === true) await this.#save(this.#abort.signal);
    else traffic.unsent.dropOldest();
  }

  get #everyMs(): number {
    const { traffic } = this.#options;
    const intervalMs = this.#interval.ms;
    if (this.#live !== undefined && this.#live.until <= this.#clock.elapsed()) this.#live = undefined;
    return timeBetweenSamples({ intervalMs, isFailing: traffic.isFailing, liveMs: this.#live?.everyMs });
  }

  #next(): void {
    clearTimeout(this.#timer);
    const now = this.#clock.elapsed();
    const dueMs = this.#sampledAt + this.#everyMs - now;
    this.#timer = setTimeout(() => this.#look(), Math.min(Math.max(dueMs, 0), untilNextRound(checkMs, now)));
  }

  #look(): void {
    const now = this.#clock.elapsed();
    // Timers may fire a moment early.
    if (now - this.#sampledAt >= this.#everyMs - 1) {
      this.#sampledAt = now;
      if (now - this.#measuredAt >= this.#interval.ms - 1) this.#measure();
      else void this.#save(this.#abort.signal);
    }
    this.#next();
  }

  /** Takes a sample with new metrics. A slow source of metrics doesn't delay the samples in between. */
  #measure(): void {
    // With another reading of the clock, the next sample could be due before its metrics are.
    this.#measuredAt = this.#sampledAt;
    this.#coveredMs = this.#interval.ms;
    const announced = this.#interval.advance();
    void this.#measuring.run(async () => {
      const { signal } = this.#abort;
      if (signal.aborted) return;
      try {
        this.#measured = {
          ...(await this.#sampler.sample()),
          ...(await this.#services()),
          ...logValues(this.#options.logs?.()),
          ...agentValues(),
          ...announced,
        };
      } catch (error) {
        this.#options.logger.warn({ err: error }, 'collecting metrics failed');
      }
      void this.#save(signal);
    });
  }

  async #services(): Promise<MetricValues> {
    const observed = this.#options.observed();
    const values = await this.#containers.sample(observed);
    for (const { service, metrics } of observed) {
      for (const source of metrics) {
        const memory = this.#memories.get(source.url) ?? new Map();
        this.#memories.set(source.url, memory);
        const found = await readServiceMetrics(source, { memory });
        for (const [name, value] of Object.entries(found ?? {})) values[serviceMetric(service, name)] = value;
      }
    }
    return values;
  }

  /** Saves a sample with the latest metrics and all requests that wait. One after another, so that none is older. */
  async #save(signal: AbortSignal): Promise<void> {
    const { spool, traffic, logger } = this.#options;
    const save = async (): Promise<void> => {
      // The controller only stores the metrics of a sample if those of the host are new.
      const isStored = this.#measured !== this.#sampled && spool?.hasRoom !== false;
      if (isStored) this.#sampled = this.#measured;
      const m = { ...this.#measured, ...traffic.metrics(this.#coveredMs, { isStored }) };
      this.#latest = { t: this.#clock.now(), m };
      if (spool === undefined || signal.aborted) return;
      if (!spool.hasRoom) {
        this.#dropped += 1;
        traffic.unsent.dropOldest();
        return;
      }
      const r = traffic.unsent.take();
      const payload = r.length === 0 ? this.#latest : { ...this.#latest, r };
      try {
        await spool.append([{ payload, moved: this.#counted.takeMoved() }], signal);
      } catch (error) {
        if (signal.aborted) this.#hasUnsaved = true;
        else logger.warn({ err: error }, 'saving a sample failed');
      }
    };
    // An earlier sample may be waiting for disk space. Metrics must stay current meanwhile.
    if (spool?.hasRoom === false) return save();
    return this.#saving.run(save);
  }
}

function logValues(logs: LogShipping | undefined): MetricValues {
  if (logs === undefined) return {};
  return {
    'agent.log_lag_bytes': logs.lagBytes,
    'agent.log_lag_seconds': logs.lagSeconds,
    'agent.log_dropped_lines': logs.droppedLines,
  };
}

function agentValues(): MetricValues {
  return { 'agent.rss_bytes': process.memoryUsage.rss() };
}
