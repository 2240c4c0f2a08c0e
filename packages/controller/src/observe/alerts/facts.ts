import type { NodeView, TrafficView } from '@shoal/common';
import type { RecentCounts, RecentTraffic, StatStorage } from '../telemetry/storage.js';

/** Latency of a service on all its nodes. */
export interface ServiceLatency {
  readonly service: string;
  /** Recent requests. */
  readonly requests: number;
  /** Seconds that 95 % of the recent requests stayed below; null if unknown. */
  readonly p95: number | null;
  /** The same for a typical part of the hour before; null if unknown. */
  readonly usual: number | null;
}

/** The latest measurements. */
export interface Facts {
  /** ms since the epoch. */
  readonly now: number;
  readonly nodes: readonly NodeView[];
  /** Requests of services with errors, in periods up to now, shortest first. */
  readonly traffic: readonly (readonly RecentCounts[])[];
  /** The same for the links of callers. Default: none. */
  readonly links?: readonly (readonly RecentCounts[])[];
  readonly latencies: readonly ServiceLatency[];
  /** The last minutes by route, of services that now answer many requests with 4xx. Default: none. */
  readonly routes?: ReadonlyMap<string, TrafficView>;
  /** The same for services with a route that now has many errors. */
  readonly routesWithErrors?: ReadonlyMap<string, TrafficView>;
  /** The latest traffic of a service on each node, and of its backends. */
  readonly recentOf: (service: string) => readonly RecentTraffic[];
  /** The services at the addresses of backends. Default: none is known. */
  readonly backendServices?: ReadonlyMap<string, string>;
  readonly samples: ReturnType<StatStorage['latest']>;
}
