import type { Integer, Timestamp } from '../../base/numbers.js';
import type { LatestSample, LogLine, StatSeries } from '../views/cluster-views.js';
import type { Name } from './inputs.js';

type LogOrigin = {
  /** Only lines of this node. */
  node?: Name;
  /** Only lines of this service. */
  service?: Name;
  /** Only lines of this source, as named by the blueprint: access, error, journal, stdout. */
  source?: Name;
};

type LogFilter = LogOrigin & {
  /**
   * Words and conditions that must all be true, separated by spaces: `timeout`, `time*`, `"connection refused"`,
   * `-health`, `status=502`, `status=5*`, `level!=info`, `duration>1`. Words ignore case. Much faster than `grep`.
   * @minLength 1
   * @maxLength 500
   */
  search?: string;
  /**
   * A regular expression that lines must match. Lines of access logs also match in their short form (`200 GET
   * /`). Start with `(?i)` to ignore case. Expressions that could take too long are refused.
   * @minLength 1
   * @maxLength 500
   */
  grep?: string;
  /** Only lines from this time on, in milliseconds since the epoch. */
  since?: Timestamp;
};

/** What is stored of one source of logs. */
export interface LogSourceUsage {
  /** Empty, like `source`, for other logs: mainly those that an earlier version stored. */
  readonly service: string;
  readonly source: string;
  /** On disk. An estimate where sources share a file. */
  readonly bytes: Integer;
  /** A line that two controllers have stored counts twice. */
  readonly lines: Integer;
  /** The time of its oldest line. */
  readonly oldestAt: Timestamp;
}

/** Logs and metrics of the nodes. */
export interface TelemetryOperations {
  'log.search': {
    input: LogFilter & {
      /** Only lines up to this time, in milliseconds since the epoch. */
      until?: Timestamp;
      /** Maximum number of lines. @minimum 1 @maximum 10000 @default 200 */
      limit?: Integer;
      /** Only lines before this one: its `at`, a slash and its `cursor`. @pattern ^\d{1,16}/ @maxLength 300 */
      before?: string;
      /** Only lines after this one, like `before`. @pattern ^\d{1,16}/ @maxLength 300 */
      after?: string;
      /** Return the oldest matching lines instead of the newest. */
      oldest?: boolean;
    };
    output: {
      lines: readonly LogLine[];
      /** There may be more matching lines: the limit, 8 MiB or 15 s were reached. */
      truncated: boolean;
      /**
       * If it is truncated, pass this as `before` to continue, or with `oldest` as `after`. If this is absent too, the
       * lines have gaps: ask for fewer nodes.
       */
      next?: string;
      /** Controllers that didn't answer, so what they received is left out. Absent if all answered. */
      missing?: readonly string[];
      /** For people: which of the searched logs are sampled, or go to a collector. Absent: none. */
      notes?: readonly string[];
    };
  };
  'log.histogram': {
    input: LogFilter & {
      /** Only lines up to this time. Default: now. The default of `since` is an hour earlier. */
      until?: Timestamp;
      /** Maximum number of steps. @minimum 2 @maximum 1000 @default 60 */
      points?: Integer;
    };
    output: {
      /** Start of the first step. The first and the last step can reach beyond the range. */
      since: Timestamp;
      stepMs: Integer;
      /** The number of matching lines in each step. */
      counts: readonly Integer[];
      /** Counting was stopped after 15 s. Older lines are missing. */
      truncated: boolean;
      /** Controllers that didn't answer, so what they received is left out. Absent if all answered. */
      missing?: readonly string[];
      /** For people: which of the searched logs are sampled, or go to a collector. Absent: none. */
      notes?: readonly string[];
    };
  };
  'log.usage': {
    input: LogOrigin;
    output: {
      /** The largest first. */
      sources: readonly LogSourceUsage[];
      /** `retention.logs.bytes` of the leader. Each controller has its own limit. */
      maxBytes: Integer;
      /** `retention.logs.age` of the leader. */
      maxAgeMs: Integer;
      /** Controllers that didn't answer, so what they received is left out. Absent if all answered. */
      missing?: readonly string[];
    };
  };
  'log.watch': {
    input: LogFilter & {
      /** How many existing lines to return first. @minimum 0 @maximum 10000 @default 20 */
      backlog?: Integer;
      /**
       * To continue after an interruption: return the lines that the controller received within this time, in ms.
       * They come first, in that order, instead of `backlog`.
       * @minimum 0
       * @maximum 3600000
       * @format duration-ms
       */
      arrivedWithin?: Integer;
    };
    output: LogLine;
    stream: true;
  };

  'stat.query': {
    input: {
      /** Only this node. */
      node?: Name;
      /** Only these metrics. Default: all. @maxItems 100 */
      metrics?: readonly Name[];
      /** Default: an hour before `until`. */
      since?: Timestamp;
      /** Default: now. */
      until?: Timestamp;
      /** Maximum number of points in each series. @minimum 1 @maximum 5000 @default 360 */
      points?: Integer;
    };
    output: {
      series: readonly StatSeries[];
      /** Controllers that didn't answer, so what they received is left out. Absent if all answered. */
      missing?: readonly string[];
    };
  };
  'stat.latest': {
    input: {
      /** Only this node. */
      node?: Name;
      /** Leave out the metrics of services. */
      hostOnly?: boolean;
    };
    output: { nodes: readonly LatestSample[] };
  };
}
