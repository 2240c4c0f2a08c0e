import type { Arrival } from './messages.js';

/** One size of the benchmark. */
export interface Input {
  readonly directory: string;
  readonly nodes: number;
  readonly commits: number;
  progress(text: string): void;
}

/** Times are milliseconds from the commit, over all nodes and commits. */
export interface Measured {
  /** Until the change had arrived and was verified. */
  readonly arrived: readonly number[];
  /** Bytes that a node read, per commit. */
  readonly bytesPerNode: number;
  readonly cpuSecondsPerCommit: number;
  /** Of the processes at the other end of the connections. */
  readonly clientCpuSecondsPerCommit: number;
  readonly residentPerConnection: number;
  /** After the last commit. */
  readonly residentBytes: number;
}

/** Pause before each commit, milliseconds. */
export const pauseMs = 2500;
/** Time between the last connection and the measurement of memory, milliseconds. */
export const settleMs = 5000;

/** Milliseconds from `begun` until each arrival. */
export function since(arrivals: readonly Arrival[], begun: number): number[] {
  return arrivals.map(({ at }) => at - begun);
}

/** The value that this part of all is not above. */
export function percentile(values: readonly number[], part: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(sorted.length * part) - 1)] ?? Number.NaN;
}
