import { statusShare, type TrafficPoint, type TrafficView } from '@shoal/common';
import { nodesByAddress } from '../../../fleet/nodes/nodes-by-address.js';
import type { MeasuredCondition } from '../alert-codes.js';
import type { Facts } from '../facts.js';
import { percent } from '../percent.js';
import type { AlertSettings } from '../settings.js';
import { behind } from './backend-nodes.js';

/** The present is at least this long, ms. */
const recentMs = 20_000;

/** Answers per second, and the number of requests. */
interface Rates {
  readonly good: number;
  readonly bad: number;
  readonly requests: number;
}

const sum = <T>(all: readonly T[], of: (one: T) => number): number =>
  all.reduce((total, one) => total + of(one), 0);

function ratesOf(points: readonly TrafficPoint[], seconds: number): Rates {
  return {
    good: sum(points, ({ statuses }) => statuses?.['2xx'] ?? 0) / seconds,
    // Requests over the license's limit have a notice of their own.
    bad: sum(points, ({ statuses, refused }) => Math.max(0, (statuses?.['4xx'] ?? 0) - refused)) / seconds,
    requests: sum(points, ({ requests }) => requests),
  };
}

/**
 * Compares the present with the earlier steps that had 2xx. `moved`: answers per second that changed from 2xx to 4xx on
 * the same route. A scanner only adds 4xx, and clients that leave only take 2xx away.
 */
function compare({ groups, stepMs, until }: TrafficView) {
  const start = Math.floor((until - recentMs) / stepMs) * stepMs;
  const all = groups.flatMap(({ points }) => points);
  const busy = new Set(
    all.filter(({ at, statuses }) => at < start && (statuses?.['2xx'] ?? 0) > 0).map(({ at }) => at),
  );
  const now = (points: readonly TrafficPoint[]) =>
    ratesOf(
      points.filter(({ at }) => at >= start),
      (until - start) / 1000,
    );
  const before = (points: readonly TrafficPoint[]) =>
    ratesOf(
      points.filter(({ at }) => busy.has(at)),
      (Math.max(1, busy.size) * stepMs) / 1000,
    );
  const moved = sum(groups, ({ points }) => {
    const [was, is] = [before(points), now(points)];
    return Math.max(0, Math.min(was.good - is.good, is.bad - was.bad));
  });
  return { now: now(all), before: before(all), moved, seconds: (until - start) / 1000 };
}

/**
 * Services where more than half of the usual 2xx have become 4xx. `usualOf`: 2xx per second before the alert about a
 * service began. It still applies, so that a long problem doesn't become usual.
 */
export function clientErrors(
  { routes = new Map(), recentOf, nodes }: Pick<Facts, 'routes' | 'recentOf' | 'nodes'>,
  { minRequests }: Pick<AlertSettings, 'minRequests'>,
  usualOf: (service: string) => number | undefined,
): readonly MeasuredCondition[] {
  return [...routes].flatMap(([service, view]): MeasuredCondition[] => {
    const { now, before, moved, seconds } = compare(view);
    const known = usualOf(service);
    const usual = known ?? before.good;
    const holds =
      known === undefined
        ? moved > usual / 2 && moved * seconds >= minRequests
        : now.bad > now.good && now.good < usual / 2;
    if (!holds) return [];
    const rows = recentOf(service).filter(({ figures }) => (statusShare(figures, '4xx') ?? 0) > 0.25);
    const backends = new Set(rows.flatMap(({ backend }) => backend ?? []));
    return [
      {
        code: 'client-errors-high',
        subject: { kind: 'service', name: service },
        text: `Service ${service}: ${percent((now.bad * seconds) / now.requests)} of requests get 4xx, on routes that answered with 2xx before`,
        nodes: [...new Set(rows.map(({ node }) => node))].sort(),
        usual,
        ...behind([...backends], nodesByAddress(nodes)),
      },
    ];
  });
}
