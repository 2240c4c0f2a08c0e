import type {
  LogLine,
  LogRecord__Output,
  OperationInput,
  OperationOutput,
  Scope,
  StatSample__Output,
  StatSeries,
  TrafficFigures,
  TrafficView,
} from '@shoal/common';
import type { SequenceRanges } from './sequence-ranges.js';

/** A line as UTF-8, in a buffer that it shares with others. A line end follows it. */
export interface LineBytes {
  readonly data: Buffer;
  readonly start: number;
  readonly length: number;
}

/** A `LogRecord` whose line can still be UTF-8. */
export interface ReceivedLine extends Omit<LogRecord__Output, 'line'> {
  readonly line: string | LineBytes;
}

/** `LogBlock` in link.proto, not yet checked. */
export interface ReceivedBlock {
  readonly firstSequence: number;
  readonly service: string;
  readonly source: string;
  readonly parser: string;
  readonly fields: Readonly<Record<string, string>>;
  readonly text: Buffer;
  readonly textBytes: number;
  readonly timesMs: readonly number[];
  readonly lineCounts: readonly number[];
}

export interface LogQuery {
  readonly node?: string;
  readonly service?: string;
  /** Lines with this name belong to `service` too. Default: it wasn't renamed. */
  readonly originalName?: string;
  readonly source?: string;
  readonly search?: string;
  readonly grep?: string;
  readonly since?: number;
  readonly until?: number;
  readonly limit?: number;
  /** See `log.search`. */
  readonly before?: string;
  readonly after?: string;
  readonly oldest?: boolean;
  /** Which lines the caller may read. Default: all. */
  readonly within?: { readonly hasNode: (node: string) => boolean; readonly services: Scope['services'] };
  /** Lines to leave out, because another storage has them. */
  readonly skip?: SequenceRanges;
}

/** The result of a search. */
export type FoundLines = OperationOutput<'log.search'>;

export interface HistogramQuery extends LogQuery {
  /** Maximum number of steps. Default: 60. */
  readonly points?: number;
}

/** The number of matching lines over time. */
export type LogHistogram = OperationOutput<'log.histogram'>;

/** What is stored of each source. */
export type LogUsage = OperationOutput<'log.usage'>;

export interface FollowQuery extends LogQuery {
  /** How many existing lines come first. */
  readonly backlog?: number;
  /** Instead of these, the lines that arrived in the last so many milliseconds come first. */
  readonly arrivedWithin?: number;
}

export interface StatQuery {
  readonly node?: string;
  readonly metrics?: readonly string[];
  readonly since?: number;
  readonly until?: number;
  readonly points?: number;
}

/** Append-only storage of log lines by node, with retention by age and size. */
export interface LogStorage {
  /**
   * Stores the new records of a batch, and resolves once they are durable. Records up to the highest stored
   * sequence number of this node and spool are dropped, so that nothing is stored twice, even after a crash
   * before the acknowledgment. Returns the sequence number to acknowledge.
   */
  append(
    node: string,
    spoolId: string,
    records: readonly ReceivedLine[],
    blocks?: readonly ReceivedBlock[],
  ): Promise<number>;
  search(query: LogQuery): Promise<FoundLines>;
  histogram(query: HistogramQuery): Promise<LogHistogram>;
  /** Only `node`, `service`, `source` and `within` apply. */
  usage(query: LogQuery): Promise<LogUsage>;
  follow(query: FollowQuery, signal: AbortSignal): AsyncIterable<LogLine>;
}

/** Storage of samples by node, like `LogStorage`. */
export interface StatStorage {
  /** `firstNew`: samples with lower sequence numbers may have been sent before. Default: none was. */
  append(
    node: string,
    spoolId: string,
    samples: readonly StatSample__Output[],
    firstNew?: number,
  ): Promise<number>;
  /** `onMissing` gets the names of the controllers that didn't answer, if there are any. */
  query(
    query: StatQuery,
    onMissing?: (controllers: readonly string[]) => void,
  ): Promise<readonly StatSeries[]>;
  latest(node?: string): readonly { node: string; at: number; values: Readonly<Record<string, number>> }[];
}

/** What passes through a local proxy: HTTP calls or TCP connections. */
export type LinkDivision = 'call' | 'connection';

/** The latest requests of a service on a node, or of one of its backends. */
export interface RecentCounts {
  readonly node: string;
  readonly service: string;
  /** Address of the backend, host:port; null: all requests of the service on this node. */
  readonly backend: string | null;
  /** Only where links are asked for. Then `service` is the caller, and `backend` the name of the called service. */
  readonly link?: LinkDivision;
  readonly figures: Pick<TrafficFigures, 'requests' | 'errors'>;
}

/** The same with all figures. */
export interface RecentTraffic extends RecentCounts {
  readonly figures: TrafficFigures;
}

/** The groups in which these requests count. The arguments are those of `RecentCounts`. */
export type GroupsOf = (
  node: string,
  service: string,
  backend: string | null,
  link?: LinkDivision,
) => readonly string[];

/** Traffic of all nodes over time. `StatStorage` passes on what nodes send. */
export interface TrafficStorage {
  /** Before this time, another controller may have received the requests. Default: 0. */
  readonly receivingSince?: number;
  /** `within`: only requests in this scope. */
  query(query: OperationInput<'traffic.query'>, within?: Scope): Promise<TrafficView>;
  /**
   * The last `ms` milliseconds (at most 15 minutes), from memory: cheap enough for every status request.
   * `service`: only this one; default: all.
   */
  recent(ms: number, service?: string): readonly RecentTraffic[];
  /** The same, added up in groups, with their exact percentiles. `withLinks`: also the links of callers. */
  recentSums(ms: number, groupsOf: GroupsOf, withLinks?: boolean): ReadonlyMap<string, TrafficFigures>;
  /**
   * The requests of services of which some requests or calls have failed, in each of these periods up to now. Without latencies it
   * is cheap enough to be called all the time.
   */
  recentErrors(periodsMs: readonly number[]): readonly (readonly RecentCounts[])[];
  /** The same for the links of callers. */
  recentLinkErrors(periodsMs: readonly number[]): readonly (readonly RecentCounts[])[];
}
