import type { TrafficFigures, TrafficGroup, TrafficPoint, TrafficView } from '@shoal/common';

/** The traffic of one made-up group. */
export interface MadeUpTraffic {
  readonly perSecond: number;
  /** Share of errors, 0 to 1. */
  readonly errorRate?: number;
  /** Half of the requests are faster, seconds. */
  readonly latency?: number;
  /** Errors only happen in the last minutes of the period. */
  readonly failingFor?: number;
}

const minute = 60_000;

/** Figures for `seconds` of steady traffic. */
export function figures(traffic: MadeUpTraffic, seconds = 60): TrafficFigures {
  const { perSecond, errorRate = 0, latency = 0.012 } = traffic;
  const requests = Math.round(perSecond * seconds);
  const errors = Math.round(requests * errorRate);
  const [redirects = 0, missing = 0] = [0.04, 0.015].map((share) => Math.floor((requests - errors) * share));
  const statuses = { '2xx': requests - errors - redirects - missing, '3xx': redirects, '4xx': missing };
  const time = (factor: number) => (requests === 0 ? null : latency * factor);
  return {
    ...{ requests, perSecond, errors, refused: 0 },
    ...(requests > errors ? { statuses } : {}),
    errorRate: requests === 0 ? null : errors / requests,
    ...{ p50: time(1), p95: time(3.5), p99: time(7) },
  };
}

/** A view of made-up groups, with some variation over time. */
export function trafficView(
  input: URLSearchParams,
  groups: Readonly<Record<string, MadeUpTraffic>>,
): TrafficView {
  const until = Date.now();
  const most = Number(input.get('points') ?? 90);
  const since = Number(input.get('since') ?? until - 15 * minute);
  const stepMs = Math.max(10_000, Math.ceil((until - since) / most / 10_000) * 10_000);
  const first = Math.floor(since / stepMs) * stepMs;
  const times = Array.from(
    { length: Math.ceil((until - first) / stepMs) },
    (_, index) => first + index * stepMs,
  );
  const group = (name: string, traffic: MadeUpTraffic): TrafficGroup => ({
    name,
    total: figures(traffic, (until - since) / 1000),
    currentPerSecond: traffic.perSecond * 1.1,
    points: times.map((at): TrafficPoint => {
      const wave = 1 + 0.12 * Math.sin(at / 90_000) + 0.05 * Math.sin(at / 17_000 + name.length);
      const isFailing = until - at < (traffic.failingFor ?? Number.POSITIVE_INFINITY);
      const seconds = Math.min(stepMs, Math.max(0, until - at - 1_000)) / 1000;
      const step = {
        ...traffic,
        perSecond: traffic.perSecond * wave,
        latency: (traffic.latency ?? 0.012) * wave,
        errorRate: isFailing ? (traffic.errorRate ?? 0) : 0,
      };
      return { at, ...figures(step, seconds) };
    }),
  });
  return { since, until, stepMs, groups: Object.entries(groups).map(([name, one]) => group(name, one)) };
}
