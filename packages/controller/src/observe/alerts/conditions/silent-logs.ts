import { type BackendView, listed, serviceMetric } from '@shoal/common';
import type { RecentTraffic } from '../../telemetry/storage.js';
import type { MeasuredCondition } from '../alert-codes.js';
import type { Facts } from '../facts.js';

/** Time between two calls of `trackLogs`, and the period of their traffic, ms. */
export const logRoundMs = 20_000;

/** What the cluster's load balancers do with its other services. */
export interface Balancing {
  /** Backends that have exactly one service. */
  readonly backends: readonly Pick<Required<BackendView>, 'address' | 'node' | 'services' | 'traffic'>[];
  /** By service: on how many nodes a service runs that may check its health. */
  readonly balancers: ReadonlyMap<string, number>;
}

/** An access log that has counted no requests lately. */
export interface QuietLog {
  readonly node: string;
  readonly service: string;
  /** Time of the node's sample, ms since the epoch. */
  readonly at: number;
  /** The service's own count of requests; undefined: it has none. */
  readonly total: number | undefined;
  /** Consecutive rounds in which the service answered requests. */
  readonly rounds: number;
}

/**
 * Services' own counters, and how many requests per second may be health checks, which they count but don't log. HAProxy's
 * only includes checks of `readyPath`.
 */
const counters = [
  { metric: 'haproxy_backend_http_requests_total', checks: 2 },
  { metric: 'requests_total', checks: 5 },
] as const;
/** A load balancer may know of a request before the log does, so one round proves nothing. */
const roundsNeeded = 2;
/** Older samples don't show the present, ms. */
const freshMs = 120_000;
/** Only services with an access log have this metric. */
const loggedRate = /^service\.([^.]+)\.requests_per_s$/;

type Round = Pick<Facts, 'now' | 'samples'> & Balancing & { readonly traffic: readonly RecentTraffic[] };

/** The quiet logs after another round. `minRequests`: load balancers must have got this many answers. */
export function trackLogs(before: readonly QuietLog[], round: Round, minRequests: number): QuietLog[] {
  const known = new Map(before.map((log) => [`${log.node} ${log.service}`, log]));
  const logged = new Set(
    round.traffic.filter(({ backend }) => backend === null).map(({ node, service }) => `${node} ${service}`),
  );
  const passed = new Map<string, number>();
  for (const { node, services, traffic } of round.backends) {
    const key = `${node} ${services[0]}`;
    passed.set(key, (passed.get(key) ?? 0) + traffic.requests - traffic.errors);
  }
  const samples = round.samples.filter(({ at }) => round.now - at <= freshMs);
  return samples.flatMap(({ node, at, values }) =>
    Object.entries(values).flatMap(([name, value]) => {
      const service = value === 0 ? loggedRate.exec(name)?.[1] : undefined;
      const key = `${node} ${service}`;
      if (service === undefined || logged.has(key)) return [];
      const last = known.get(key);
      if (last?.at === at) return [last];
      const counter = counters.find(({ metric }) => serviceMetric(service, metric) in values);
      const total = counter && values[serviceMetric(service, counter.metric)];
      const checks = (counter?.checks ?? 0) + (round.balancers.get(service) ?? 0);
      const answers = (passed.get(key) ?? 0) >= minRequests || rateSince(last, at, total) > checks;
      return [{ node, service, at, total, rounds: answers ? (last?.rounds ?? 0) + 1 : 0 }];
    }),
  );
}

/** Negative after a restart of the service. */
function rateSince(last: QuietLog | undefined, at: number, total: number | undefined): number {
  return last?.total === undefined || total === undefined
    ? 0
    : ((total - last.total) * 1000) / (at - last.at);
}

/** Services that answer requests while their access log counts none. */
export function silentLogs(logs: readonly QuietLog[]): readonly MeasuredCondition[] {
  const silent = logs.filter(({ rounds }) => rounds >= roundsNeeded);
  return [...new Set(silent.map(({ service }) => service))].map((name) => {
    const nodes = silent.flatMap(({ service, node }) => (service === name ? [node] : [])).sort();
    return {
      code: 'access-log-silent',
      subject: { kind: 'service', name },
      text: `Service ${name} answers requests on ${listed(nodes, 3)}, but its access log shows none`,
      details:
        'Traffic figures, alerts and rollouts miss these requests. Check that the log is written, and its format',
      nodes,
    };
  });
}
