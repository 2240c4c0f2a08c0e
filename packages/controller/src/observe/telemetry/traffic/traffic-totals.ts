import type { StatSample__Output } from '@shoal/common';
import { bucketCount, bucketOf, middle } from '@shoal/common/latency-buckets';
import { BoundedCounters, type CounterGroup, otherLabel } from './bounded-counters.js';
import { longestName, type SentCounts, statusCounts } from './sample-slots.js';

/** The counters of requests. `unknown`: a sample has no status classes. */
export const statusClasses: readonly string[] = ['1xx', '2xx', '3xx', '4xx', '5xx', 'unknown'];

/** The counters of latencies: one for each of these upper bounds in seconds, and then their sum. */
export const latencyBounds: readonly number[] = [
  0.001,
  0.0025,
  0.005,
  0.01,
  0.025,
  0.05,
  0.1,
  0.25,
  0.5,
  1,
  2.5,
  5,
  10,
  30,
  Number.POSITIVE_INFINITY,
];

const hourMs = 3_600_000;

export type TotalsTable =
  | 'requests'
  | 'backendRequests'
  | 'latencies'
  | 'backendLatencies'
  | 'calls'
  | 'callLatencies'
  | 'connections'
  | 'consumerRequests'
  | 'consumerLatencies';

interface Table {
  /** In the order in which `BoundedCounters` replaces them. */
  readonly labels: readonly string[];
  readonly limits: readonly number[];
  readonly idleMs: number;
}

/** docs/reference/metrics.md states these limits. */
const tables: Readonly<Record<TotalsTable, Table>> = {
  requests: { labels: ['node', 'service'], limits: [10_000, 500], idleMs: 24 * hourMs },
  backendRequests: { labels: ['node', 'backend', 'service'], limits: [2000, 2000, 500], idleMs: hourMs },
  latencies: { labels: ['service'], limits: [500], idleMs: 24 * hourMs },
  backendLatencies: { labels: ['backend', 'service'], limits: [500, 100], idleMs: hourMs },
  calls: { labels: ['node', 'caller', 'service'], limits: [2000, 2000, 500], idleMs: hourMs },
  callLatencies: { labels: ['caller', 'service'], limits: [500, 100], idleMs: hourMs },
  connections: { labels: ['node', 'caller', 'service'], limits: [2000, 2000, 500], idleMs: hourMs },
  consumerRequests: { labels: ['consumer', 'service'], limits: [1000, 100], idleMs: 24 * hourMs },
  consumerLatencies: { labels: ['consumer', 'service'], limits: [200, 100], idleMs: hourMs },
};

/** Counters, in the order of `statusClasses` or `latencyBounds`. */
export interface Totals {
  readonly labels: Readonly<Record<string, string>>;
  readonly counts: CounterGroup['counts'];
}

export interface TrafficTotalsOptions {
  /** ms since the epoch. */
  readonly now: () => number;
  /** False once a node is removed or renamed. */
  readonly isNode: (node: string) => boolean;
}

/** For each of the nodes' fine buckets: its place in `latencyBounds`, and the latency that stands for it. */
const coarse = Array.from({ length: bucketCount }, (_, bucket) => ({
  index: latencyBounds.findIndex((bound) => bucket <= bucketOf(bound)),
  seconds: middle(bucket),
}));

/** Counts requests since the start, for Prometheus. Memory is limited, however many nodes and names there are. */
export class TrafficTotals {
  readonly #options: TrafficTotalsOptions;
  readonly #counters: Readonly<Record<TotalsTable, BoundedCounters>> = {
    requests: new BoundedCounters(tables.requests.limits, statusClasses.length),
    backendRequests: new BoundedCounters(tables.backendRequests.limits, statusClasses.length),
    latencies: new BoundedCounters(tables.latencies.limits, latencyBounds.length + 1),
    backendLatencies: new BoundedCounters(tables.backendLatencies.limits, latencyBounds.length + 1),
    calls: new BoundedCounters(tables.calls.limits, statusClasses.length),
    callLatencies: new BoundedCounters(tables.callLatencies.limits, latencyBounds.length + 1),
    connections: new BoundedCounters(tables.connections.limits, statusClasses.length),
    // The last one counts refusals.
    consumerRequests: new BoundedCounters(tables.consumerRequests.limits, statusClasses.length + 1),
    consumerLatencies: new BoundedCounters(tables.consumerLatencies.limits, latencyBounds.length + 1),
  };

  constructor(options: TrafficTotalsOptions) {
    this.#options = options;
  }

  /** Adds the requests of a sample. */
  add(node: string, traffic: StatSample__Output['traffic']): void {
    const { requests, backendRequests, latencies, backendLatencies, calls, callLatencies, connections } =
      this.#counters;
    const now = this.#options.now();
    for (const slot of traffic) {
      const service = slot.service.slice(0, longestName);
      for (const sent of slot.counts) {
        const name = sent.name === 'other' ? otherLabel : sent.name.slice(0, longestName);
        if (sent.by === 'all') {
          addStatuses(requests.countsOf([node, service], now), sent);
          addLatencies(latencies.countsOf([service], now), sent);
        } else if (sent.by === 'backend') {
          addStatuses(backendRequests.countsOf([node, name, service], now), sent);
          addLatencies(backendLatencies.countsOf([name, service], now), sent);
        } else if (sent.by === 'consumer') {
          const counts = this.#counters.consumerRequests.countsOf([name, service], now);
          addStatuses(counts, sent);
          increase(counts, statusClasses.length, sent.refused);
          addLatencies(this.#counters.consumerLatencies.countsOf([name, service], now), sent);
        } else if (sent.by === 'call') {
          addStatuses(calls.countsOf([node, service, name], now), sent);
          addLatencies(callLatencies.countsOf([service, name], now), sent);
        } else if (sent.by === 'connection') {
          addStatuses(connections.countsOf([node, service, name], now), sent);
        }
      }
    }
  }

  /** The counters of a table. Those of removed nodes, and those that were idle for long, are deleted first. */
  read(table: TotalsTable): Totals[] {
    const { labels: names, idleMs } = tables[table];
    const { now, isNode } = this.#options;
    const since = now() - idleMs;
    const groups = this.#counters[table].keep(
      ([first = ''], usedAt) =>
        usedAt > since && (names[0] !== 'node' || first === otherLabel || isNode(first)),
    );
    return groups.map(({ labels, counts }) => ({
      labels: Object.fromEntries(names.map((name, index) => [name, labels[index] ?? ''])),
      counts,
    }));
  }
}

function increase(counts: number[], index: number, by: number): void {
  counts[index] = (counts[index] ?? 0) + by;
}

/** The classes always add up to the requests, whatever a node sent. */
function addStatuses(counts: number[], sent: SentCounts): void {
  for (const [index, count] of statusCounts(sent).entries()) increase(counts, index, count);
}

function addLatencies(counts: number[], { buckets, bucketCounts }: SentCounts): void {
  for (const [position, bucket] of buckets.entries()) {
    const place = coarse[bucket];
    if (place === undefined) continue;
    const count = bucketCounts[position] ?? 0;
    increase(counts, place.index, count);
    increase(counts, latencyBounds.length, count * place.seconds);
  }
}
