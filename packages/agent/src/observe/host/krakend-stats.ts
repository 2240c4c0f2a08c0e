import { getOrAdd, jsonObject } from '@shoal/common';
import type { MetricValues } from './host-sampler.js';

/** Most endpoints, and most backends, that are reported by name; totals include all. */
export const maxNamed: number = 50;
/** Longest endpoint or URL pattern in a metric's name, characters. */
const maxName = 120;

/** Figures of one endpoint or backend. */
interface Counts {
  requests: number;
  errors: number;
  /** Latency percentiles, nanoseconds. */
  p50?: number;
  p95?: number;
  /** Number of responses that the percentiles refer to. */
  timed?: number;
}

const responses = /^krakend\.router\.response\.(.+)\.status\.(\d{3})\.count$/;
const responseTimes = /^krakend\.router\.response\.(.+)\.time\.(50-percentile|95-percentile|count)$/;
const backendRequests =
  /^krakend\.proxy\.requests\.layer\.backend\.name\.(.+)\.complete\.(?:true|false)\.error\.(true|false)$/;
const backendTimes =
  /^krakend\.proxy\.latency\.layer\.backend\.name\.(.+)\.complete\.true\.error\.false\.(50-percentile|95-percentile|count)$/;
const plain: Readonly<Record<string, string>> = {
  'krakend.router.connected-gauge': 'connected',
  'krakend.router.connected-total': 'connected_total',
  'krakend.service.runtime.MemStats.HeapAlloc': 'heap_bytes',
  'krakend.service.runtime.NumGoroutine': 'goroutines',
};

/**
 * For each endpoint and backend: the percentiles at the last check, and those of the last complete period.
 */
export type KrakendPeriods = Map<string, { readonly present: Counts; readonly whole: Counts | undefined }>;

/**
 * KrakenD's `/__stats` (`telemetry/metrics`): requests and errors since its start (5xx of endpoints, failed
 * calls of backends), and latency percentiles of its last collection period, in total and for each endpoint
 * and backend. Undefined if it isn't that page.
 *
 * @param periods - results of earlier checks, because the page only has the percentiles of the current period
 */
export function parseKrakendStats(
  text: string,
  periods: KrakendPeriods = new Map(),
): MetricValues | undefined {
  const page = jsonObject(text);
  if (page === undefined) return undefined;
  const endpoints = new Map<string, Counts>();
  const backends = new Map<string, Counts>();
  const values: MetricValues = {};
  for (const [key, value] of Object.entries(page)) {
    if (!key.startsWith('krakend.') || typeof value !== 'number' || !Number.isFinite(value)) continue;
    const name = Object.hasOwn(plain, key) ? plain[key] : undefined;
    if (name !== undefined) values[name] = value;
    else take(key, value, endpoints, backends);
  }
  if (Object.keys(values).length === 0 && endpoints.size === 0 && backends.size === 0) return undefined;
  settle('endpoint', endpoints, periods);
  settle('backend', backends, periods);
  return { ...values, ...summed(endpoints), ...named('endpoint', endpoints), ...named('backend', backends) };
}

function take(
  key: string,
  value: number,
  endpoints: Map<string, Counts>,
  backends: Map<string, Counts>,
): void {
  const response = responses.exec(key);
  if (response !== null) count(endpoints, response[1], value, Number(response[2]) >= 500);
  const request = backendRequests.exec(key);
  if (request !== null) count(backends, request[1], value, request[2] === 'true');
  const responseTime = responseTimes.exec(key);
  if (responseTime !== null) percentile(endpoints, responseTime, value);
  const backendTime = backendTimes.exec(key);
  if (backendTime !== null) percentile(backends, backendTime, value);
}

function count(counts: Map<string, Counts>, name = '', value: number, failed: boolean): void {
  const of = countsOf(counts, name);
  of.requests += value;
  if (failed) of.errors += value;
}

function percentile(counts: Map<string, Counts>, [, name = '', which]: RegExpExecArray, value: number): void {
  const of = countsOf(counts, name);
  if (which === 'count') of.timed = value;
  else of[which === '50-percentile' ? 'p50' : 'p95'] = value;
}

/**
 * KrakenD starts each period at zero. If there are fewer responses than at the last check, a period has
 * ended, and the last check saw nearly all of it.
 */
function settle(kind: string, counts: ReadonlyMap<string, Counts>, periods: KrakendPeriods): void {
  for (const [name, of] of counts) {
    const key = `${kind} ${name}`;
    const known = periods.get(key);
    const present = { ...of };
    const before = known?.present.timed ?? 0;
    const isIdle = before === 0 && (of.timed ?? 0) === 0;
    const hasEnded = (of.timed ?? 0) < before;
    const whole = isIdle ? undefined : hasEnded ? known?.present : known?.whole;
    periods.set(key, { present, whole });
    delete of.p50;
    delete of.p95;
    if (whole?.p50 !== undefined) of.p50 = whole.p50;
    if (whole?.p95 !== undefined) of.p95 = whole.p95;
  }
}

function countsOf(counts: Map<string, Counts>, name: string): Counts {
  return getOrAdd(counts, name, () => ({ requests: 0, errors: 0 }));
}

function summed(endpoints: ReadonlyMap<string, Counts>): MetricValues {
  let requests = 0;
  let errors = 0;
  for (const of of endpoints.values()) {
    requests += of.requests;
    errors += of.errors;
  }
  return { requests_total: requests, errors_total: errors };
}

/** Sorted by name, so that each check keeps the same ones. */
function named(kind: 'endpoint' | 'backend', counts: ReadonlyMap<string, Counts>): MetricValues {
  const values: MetricValues = {};
  for (const name of [...counts.keys()].sort().slice(0, maxNamed)) {
    const of = counts.get(name);
    if (of === undefined) continue;
    const prefix = `${kind}.${name.slice(0, maxName)}`;
    values[`${prefix}.requests_total`] = of.requests;
    values[`${prefix}.errors_total`] = of.errors;
    if (of.p50 !== undefined) values[`${prefix}.latency_p50_s`] = of.p50 / 1e9;
    if (of.p95 !== undefined) values[`${prefix}.latency_p95_s`] = of.p95 / 1e9;
  }
  return values;
}
