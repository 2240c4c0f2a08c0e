import type { Logger } from '@shoal/common';
import { type MetricSpool, packSnapshot } from './metric-spool.js';
import { type CollectedMetric, type Snapshot, snapshotOf } from './snapshot.js';

/** Where metrics come from. */
export interface MetricsReader {
  readonly read: () => Promise<readonly CollectedMetric[]>;
  /** When its counters started at 0, ms since the epoch. */
  readonly since: number;
}

export interface SamplerDeps {
  readonly intervalMs: number;
  readonly spools: readonly Pick<MetricSpool, 'add'>[];
  /** Undefined while the controller starts. */
  readonly reader: () => MetricsReader | undefined;
  readonly logger: Logger;
  /** ms since the epoch. */
  readonly now: () => number;
}

/** Takes snapshots of the metrics for all destinations with the same interval. */
export class Sampler {
  readonly #deps: SamplerDeps;
  #timer: NodeJS.Timeout | undefined;
  #sampling: Promise<void> | undefined;
  #previous: Snapshot | undefined;

  constructor(deps: SamplerDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { intervalMs, logger } = this.#deps;
    this.#timer = setInterval(() => {
      this.#sampling ??= this.#sample()
        .catch((err: unknown) => logger.warn({ err }, 'metrics not collected for export'))
        .finally(() => {
          this.#sampling = undefined;
        });
    }, intervalMs);
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#sampling;
  }

  async #sample(): Promise<void> {
    const reader = this.#deps.reader();
    if (reader === undefined) return;
    const times = { at: Math.round(this.#deps.now()), since: reader.since };
    this.#previous = snapshotOf(await reader.read(), times, this.#previous);
    const packed = await packSnapshot(this.#previous);
    for (const spool of this.#deps.spools) await spool.add(packed);
  }
}
