import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { type CpuTicks, parseCpu } from './proc.js';

/** From this share of all cores on, the host's services need the processor themselves. */
const saturatedShare = 0.9;
/** The share of all cores that throttled work still gets. */
const throttledShare = 0.05;
/** Processor time that may be used at once after a quiet period, milliseconds. */
const burstMs = 250;
/** Shortest period over which the host's load is measured, milliseconds. */
const measureMs = 500;

/** Where a throttle gets its measurements. */
export interface CpuThrottleDeps {
  readonly cores: number;
  /** A monotonic clock, milliseconds. */
  now(): number;
  /** Processor time of this process so far, milliseconds. */
  ownCpuMs(): number;
  hostTicks(): CpuTicks | undefined;
}

const thisHost: CpuThrottleDeps = {
  cores: availableParallelism(),
  now: () => performance.now(),
  ownCpuMs() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  hostTicks() {
    try {
      return parseCpu(readFileSync('/proc/stat', 'latin1'));
    } catch {
      return undefined;
    }
  },
};

/** A token bucket of processor time for work that can wait. It only applies while the host is saturated. */
export class CpuThrottle {
  readonly #deps: CpuThrottleDeps;
  /** When the work so far has been paid for. */
  #paidAt = 0;
  #load: { readonly at: number; readonly ticks: CpuTicks | undefined; readonly share: number } | undefined;

  constructor(deps: CpuThrottleDeps = thisHost) {
    this.#deps = deps;
  }

  /** How long the next work should wait, milliseconds. */
  get delayMs(): number {
    const now = this.#deps.now();
    const delay = this.#paidAt - now - this.#timeToEarn(burstMs);
    if (delay <= 0) return 0;
    if (this.#hostLoad(now) >= saturatedShare) return delay;
    this.#paidAt -= delay;
    return 0;
  }

  /** Runs `work` now, and charges its processor time. */
  charge<T>(work: () => T): T {
    const { now, ownCpuMs } = this.#deps;
    const before = ownCpuMs();
    const result = work();
    this.#paidAt = Math.max(this.#paidAt, now()) + this.#timeToEarn(ownCpuMs() - before);
    return result;
  }

  #timeToEarn(cpuMs: number): number {
    return cpuMs / (throttledShare * this.#deps.cores);
  }

  #hostLoad(now: number): number {
    if (this.#load !== undefined && now - this.#load.at < measureMs) return this.#load.share;
    const [before, ticks] = [this.#load?.ticks, this.#deps.hostTicks()];
    const share = before && ticks ? (ticks.busy - before.busy) / (ticks.total - before.total) : 0;
    this.#load = { at: now, ticks, share };
    return share;
  }
}
