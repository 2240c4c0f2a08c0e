import { riseOf, type Sample, type TrafficFigures, type TrafficPoint } from '@shoal/common';
import { nodesByAddress } from '../../../fleet/nodes/nodes-by-address.js';
import type { MeasuredCondition } from '../alert-codes.js';
import type { Facts } from '../facts.js';
import { percent } from '../percent.js';
import type { AlertSettings } from '../settings.js';
import { behind } from './backend-nodes.js';

type Limits = Pick<AlertSettings, 'errorRate' | 'minRequests'>;

/** A single route has few requests, so the present is this long, ms. */
const recentMs = 120_000;
const leastErrors = 5;
/** Errors in fewer steps may be one disturbance. */
const leastSteps = 3;
/** See `riseOf`. */
const leastCertainty = 11;

function sampleOf(points: readonly TrafficFigures[]): Sample {
  return {
    bad: points.reduce((sum, { errors }) => sum + errors, 0),
    all: points.reduce((sum, { requests }) => sum + requests, 0),
  };
}

/** A route's requests since its errors began, if too many fail. `isKnown`: it already has the alert. */
function failingSample(
  points: readonly TrafficPoint[],
  since: number,
  { errorRate, minRequests }: Limits,
  isKnown: boolean,
): Sample | undefined {
  const start = points.findIndex(({ at, errors }) => at >= since && errors > 0);
  const recent = start < 0 ? [] : points.slice(start);
  if (recent.filter(({ errors }) => errors > 0).length < leastSteps) return undefined;
  const now = sampleOf(recent);
  // The shortest period with enough requests shows the end of a fault soonest.
  const latest = recent
    .map((_, index) => sampleOf(recent.slice(index)))
    .findLast(({ all }) => all >= minRequests);
  if (latest === undefined || now.bad < leastErrors) return undefined;
  if ([now, latest].some(({ bad, all }) => bad / all <= errorRate)) return undefined;
  return isKnown || riseOf(sampleOf(points.slice(0, start)), now) >= leastCertainty ? now : undefined;
}

/**
 * Services with a route that used to work, and now keeps failing. `routeOf`: the route that the alert about a service
 * names. It still counts when the fault has become usual.
 */
export function failingRoutes(
  { routesWithErrors = new Map(), recentOf, nodes }: Pick<Facts, 'routesWithErrors' | 'recentOf' | 'nodes'>,
  limits: Limits,
  routeOf: (service: string) => string | undefined,
): readonly MeasuredCondition[] {
  return [...routesWithErrors].flatMap(([service, { groups, until }]): MeasuredCondition[] => {
    const [worst] = groups
      .flatMap(({ name, points }) => {
        const sample = failingSample(points, until - recentMs, limits, name === routeOf(service));
        return sample === undefined || name === 'other' ? [] : [{ name, ...sample }];
      })
      .sort((one, other) => other.bad - one.bad);
    if (worst === undefined) return [];
    const rows = recentOf(service).filter(({ figures }) => figures.errors > 0);
    return [
      {
        code: 'errors-high',
        subject: { kind: 'service', name: service },
        text: `Service ${service}: ${percent(worst.bad / worst.all)} of requests for ${worst.name} fail`,
        nodes: [...new Set(rows.map(({ node }) => node))].sort(),
        route: worst.name,
        errorShare: worst.bad / worst.all,
        ...behind([...new Set(rows.flatMap(({ backend }) => backend ?? []))], nodesByAddress(nodes)),
      },
    ];
  });
}
