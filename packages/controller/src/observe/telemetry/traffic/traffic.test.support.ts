import type { StatSample__Output } from '@shoal/common';
import { bucketOf, noLatencies, toSparse } from '@shoal/common/latency-buckets';
import type { Test } from 'tap';
import { silent } from '../fixtures.test.support.js';
import {
  type OpenTrafficStorage,
  openTrafficStorage,
  type TrafficStorageOptions,
} from './traffic-storage.js';

export const minuteMs = 60_000;
export const hourMs: number = 60 * minuteMs;
export const dayMs: number = 24 * hourMs;
/** The time at which tests begin: the start of an hour. */
export const start: number = Date.UTC(2026, 10, 21, 8);

/** A request in an access log. */
export interface TestRequest {
  readonly seconds?: number;
  readonly failed?: boolean;
  /** Of a request that didn't fail. Default: 200. */
  readonly status?: number;
  readonly route?: string;
  readonly backend?: string;
  readonly client?: string;
  /** It goes through a local proxy to this service, as an HTTP call or a TCP connection. */
  readonly call?: string;
  readonly connection?: string;
}

type Counts = StatSample__Output['traffic'][number]['counts'][number];

/** Counts requests like an agent. */
export function sampleOf(
  sequence: number,
  atMs: number,
  service: string,
  requests: readonly TestRequest[],
): StatSample__Output {
  const groups = new Map<string, { by: string; name: string; requests: TestRequest[] }>();
  for (const request of requests) {
    for (const by of ['all', 'route', 'backend', 'client', 'call', 'connection'] as const) {
      if (by === 'all' && (request.call ?? request.connection)) continue;
      const name = by === 'all' ? '' : request[by];
      if (name === undefined) continue;
      const group = groups.get(`${by} ${name}`) ?? { by, name, requests: [] };
      groups.set(`${by} ${name}`, group);
      group.requests.push(request);
    }
  }
  const counts = [...groups.values()].map((group): Counts => {
    const latencies = noLatencies();
    for (const { seconds = 0.01 } of group.requests) {
      const bucket = bucketOf(seconds);
      latencies[bucket] = (latencies[bucket] ?? 0) + 1;
    }
    const { buckets, bucketCounts } = toSparse(latencies);
    return {
      by: group.by,
      name: group.name,
      requests: group.requests.length,
      errors: group.requests.filter(({ failed }) => failed).length,
      refused: 0,
      buckets: [...buckets],
      bucketCounts: [...bucketCounts],
      statusClasses: [1, 2, 3, 4].map(
        (digit) =>
          group.requests.filter(({ failed, status = 200 }) => !failed && Math.floor(status / 100) === digit)
            .length,
      ),
    };
  });
  const slot = { service, atMs: Math.floor(atMs / 10_000) * 10_000, counts };
  return { sequence, atMs, values: {}, traffic: [slot] };
}

/** That many requests like this one. */
export function times(count: number, request: TestRequest = {}): TestRequest[] {
  return new Array<TestRequest>(count).fill(request);
}

/** A storage with a clock that a test sets. */
export async function openTraffic(
  t: Test,
  dir: string,
  clock: { now: number },
  options: Partial<TrafficStorageOptions> = {},
): Promise<OpenTrafficStorage> {
  const storage = await openTrafficStorage({
    dir,
    retention: { ageMs: 90 * dayMs, bytes: 1024 ** 3 },
    siteOf: (node) => (node.startsWith('b') ? 'berlin' : 'paris, rue / 1'),
    now: () => clock.now,
    logger: silent,
    ...options,
  });
  t.teardown(() => storage.close());
  return storage;
}
