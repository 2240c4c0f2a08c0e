import { type Outcome, RequestCounts } from './request-counts.js';

/** What requests are counted by (proto: `TrafficCounts.by`). */
export type Grouping = 'all' | 'route' | 'backend' | 'client' | 'consumer' | 'call' | 'connection';

/** Requests of a group: grouping, name, requests, errors, refused; buckets that aren't empty, and their counts. */
export type CountsRow = readonly [
  by: Grouping,
  name: string,
  requests: number,
  errors: number,
  refused: number,
  buckets: readonly number[],
  bucketCounts: readonly number[],
  /** 1xx to 4xx. Absent in the spool of an older agent. */
  statusClasses?: readonly number[],
];

/** A service's requests in ten seconds, as they are in the spool. Names are short because there are many. */
export interface SpooledSlot {
  /** Service */
  readonly v: string;
  /** Start of the ten seconds, milliseconds since the epoch. */
  readonly t: number;
  readonly c: readonly CountsRow[];
}

/** Counts a service's requests in ten seconds, by group. */
export class SlotCounts {
  readonly #groups: Readonly<Record<Grouping, Map<string, RequestCounts>>> = {
    all: new Map(),
    route: new Map(),
    backend: new Map(),
    client: new Map(),
    consumer: new Map(),
    call: new Map(),
    connection: new Map(),
  };

  add(by: Grouping, name: string, outcome: Outcome): void {
    const groups = this.#groups[by];
    let counts = groups.get(name);
    if (counts === undefined) {
      counts = new RequestCounts();
      groups.set(name, counts);
    }
    counts.add(outcome);
  }

  /** Number of groups. */
  get size(): number {
    return Object.values(this.#groups).reduce((sum, { size }) => sum + size, 0);
  }

  rows(): CountsRow[] {
    return Object.entries(this.#groups).flatMap(([by, groups]) =>
      Array.from(groups, ([name, { requests, errors, refused, latencies, statusClasses }]): CountsRow => {
        const { buckets, bucketCounts } = latencies;
        return [by as Grouping, name, requests, errors, refused, buckets, bucketCounts, statusClasses];
      }),
    );
  }
}
