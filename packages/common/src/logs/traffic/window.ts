import { type LatencyCounts, merge, noLatencies } from './latency-buckets.js';
import type { Waits } from './waits.js';

/** The media types that the gate distinguishes. */
export const typeKinds = ['html', 'json', 'xml', 'text', 'other'] as const;

/** What a client got as the body. `truncated`: the service broke off. `abandoned`: the client gave up waiting. */
export type BodyKind = (typeof typeKinds)[number] | 'empty' | 'truncated' | 'abandoned';

/** Requests that lasted until the client or the load balancer gave up. */
export interface Unanswered {
  /** When they began, from the start of the period. */
  readonly second: number;
  /** How long they lasted; see `Waits`. */
  readonly step: number;
  readonly count: number;
}

/** How the requests for one route were answered. */
export interface RouteAnswers {
  /** As `routeName` makes it. */
  readonly name: string;
  readonly served: number;
  readonly refused: number;
  readonly failed: number;
  /** The status of the last refused request; 0: there was none. */
  readonly status: number;
  /** Counts by `BodyKind`. Only the logs of load balancers show it. */
  readonly bodies?: Readonly<Record<string, number>>;
  /** Without 4xx answers. An outdated agent may report neither this nor the next two. */
  readonly waits?: Waits;
  readonly unanswered?: readonly Unanswered[];
  /** See `TrafficWindow`. */
  readonly errorsBySecond?: readonly number[];
  /** The same for requests that were refused, or whose answer was empty or broke off. */
  readonly unusableBySecond?: readonly number[];
}

/** The requests that a service answered in a period. Plain data. */
export interface TrafficWindow {
  /** Length of the period, milliseconds. */
  readonly ms: number;
  readonly requests: number;
  /** Answered with 500 to 599. */
  readonly errors: number;
  /** When those began, from the start of the period. Absent or empty: none, or unknown. */
  readonly errorsBySecond?: readonly number[];
  /** The same for all requests. */
  readonly requestsBySecond?: readonly number[];
  /** Requests for files with hashed names that got a 404 or a page instead. */
  readonly missingFiles?: number;
  /** gRPC calls whose status the log doesn't show. They aren't among the errors. */
  readonly unknownStatuses?: number;
  /** Latencies of the requests that have one. */
  readonly latency: LatencyCounts;
  /** Only routes that were served lately, so a scanner's guesses aren't among them. Absent: unknown. */
  readonly routes?: readonly RouteAnswers[];
  /** The same for each consumer apart, with names such as `partner-a's GET api.example/orders`. Absent: none, or unknown. */
  readonly consumers?: readonly RouteAnswers[];
}

/** A period of no length. */
export const noRequests: TrafficWindow = { ms: 0, requests: 0, errors: 0, latency: [] };

/**
 * What a status means for the client. `refused`: a redirect or a client error. Undefined: it depends on the client's
 * pace or patience, not on the service.
 */
export function outcomeOf(status: number): 'served' | 'refused' | 'failed' | undefined {
  if (status >= 500) return 'failed';
  if (status < 300 || status === 304) return 'served';
  return status === 408 || status === 429 || status === 499 ? undefined : 'refused';
}

/** `GET shop.example/orders/{id}`. Method and host may be empty. */
export function routeName(method: string, host: string, route: string): string {
  return `${method}${method === '' ? '' : ' '}${host}${route}`;
}

/**
 * Adds up periods that follow each other, or, with `side by side`, the same period at several places. Seconds still
 * count from the start of their own period.
 */
export function sumOfWindows(
  windows: readonly TrafficWindow[],
  how: 'in turn' | 'side by side',
): TrafficWindow {
  const sum = { ms: 0, requests: 0, errors: 0, latency: noLatencies() };
  const routes = new Map<string, RouteAnswers>();
  for (const window of windows) {
    sum.ms = how === 'in turn' ? sum.ms + window.ms : Math.max(sum.ms, window.ms);
    sum.requests += window.requests;
    sum.errors += window.errors;
    merge(sum.latency, window.latency);
    for (const route of window.routes ?? []) {
      const known = routes.get(route.name);
      routes.set(route.name, known === undefined ? route : sumWithTimes(route.name, [known, route]));
    }
  }
  const consumers = [
    ...Map.groupBy(
      windows.flatMap((window) => window.consumers ?? []),
      ({ name }) => name,
    ),
  ];
  const missingFiles = windows.reduce((count, window) => count + (window.missingFiles ?? 0), 0);
  const unknownStatuses = windows.reduce((count, window) => count + (window.unknownStatuses ?? 0), 0);
  const errorsBySecond = sumOfCounts(windows.map((window) => window.errorsBySecond));
  const requestsBySecond = sumOfCounts(windows.map((window) => window.requestsBySecond));
  return {
    ...sum,
    ...(requestsBySecond.length > 0 && { requestsBySecond }),
    ...(errorsBySecond.length > 0 && { errorsBySecond }),
    ...(missingFiles > 0 && { missingFiles }),
    ...(unknownStatuses > 0 && { unknownStatuses }),
    ...(consumers.length > 0 && { consumers: consumers.map(([name, all]) => sumOfRoutes(name, all)) }),
    ...(routes.size > 0 && { routes: [...routes.values()] }),
  };
}

/** Several routes as one, without their times. */
export function sumOfRoutes(name: string, routes: readonly RouteAnswers[]): RouteAnswers {
  const sum = { name, served: 0, refused: 0, failed: 0, status: 0 };
  const bodies: Record<string, number> = {};
  for (const route of routes) {
    sum.served += route.served;
    sum.refused += route.refused;
    sum.failed += route.failed;
    sum.status = route.status || sum.status;
    for (const [kind, count] of Object.entries(route.bodies ?? {}))
      bodies[kind] = (bodies[kind] ?? 0) + count;
  }
  return Object.keys(bodies).length === 0 ? sum : { ...sum, bodies };
}

function sumWithTimes(name: string, routes: readonly RouteAnswers[]): RouteAnswers {
  const waits = sumOfCounts(routes.map((route) => route.waits));
  const unanswered = routes.flatMap((route) => route.unanswered ?? []);
  const errorsBySecond = sumOfCounts(routes.map((route) => route.errorsBySecond));
  const unusableBySecond = sumOfCounts(routes.map((route) => route.unusableBySecond));
  return {
    ...sumOfRoutes(name, routes),
    ...(unusableBySecond.length > 0 && { unusableBySecond }),
    ...(waits.length > 0 && { waits }),
    ...(unanswered.length > 0 && { unanswered }),
    ...(errorsBySecond.length > 0 && { errorsBySecond }),
  };
}

/** Adds up lists of counts, place by place. */
export function sumOfCounts(lists: readonly (readonly number[] | undefined)[]): number[] {
  const sum: number[] = [];
  for (const counts of lists)
    for (let index = 0; index < (counts?.length ?? 0); index += 1)
      sum[index] = (sum[index] ?? 0) + (counts?.[index] ?? 0);
  return sum;
}
