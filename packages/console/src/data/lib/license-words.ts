import type { LicenseView, LimitUseView, NextLicenseView, NodeLeaseView, NodeView } from '@shoal/common';
import { lengthOfTime, timeLeft } from '@shoal/common/time-left';
import { formatNumber } from './format.js';

/** `2 of 5`, `3, no limit`. */
export function usageWords({ used, limit }: LimitUseView): string {
  return limit === null ? `${used}, no limit` : `${used} of ${limit}`;
}

/** How close the usage is to its limit. It can exceed the limit after a change to a smaller license. */
export function usageTone({ used, limit }: LimitUseView): 'good' | 'warn' | 'bad' {
  if (limit === null || used < limit) return 'good';
  return used === limit ? 'warn' : 'bad';
}

/** The name of a service limit in words: `requestsPerSecond` becomes `requests per second`. */
export function serviceLimitName(name: string): string {
  return name.replaceAll(/([a-z0-9])([A-Z])/g, '$1 $2').toLowerCase();
}

/** The limits of services: `100 requests per second` or `no limit`. */
export function serviceLimitWords(limits: LicenseView['limits']['service']): string {
  const named = Object.entries(limits).map(
    ([name, limit]) => `${formatNumber(limit)} ${serviceLimitName(name)}`,
  );
  return named.length === 0 ? 'no limit' : named.join(', ');
}

/** Licensed features in words. */
export function featureWords(features: readonly string[]): string {
  if (features.includes('*')) return 'all';
  return features.length === 0 ? 'none' : features.join(', ');
}

/** True if the free tier applies because the license has expired or was refused. */
export function isLapsed({ status }: Pick<LicenseView, 'status'>): boolean {
  return status === 'expired' || status === 'refused';
}

/** The license after `next` has taken effect, with the current usage. */
export function withNextLicense(
  license: LicenseView,
  { licenseId, tier, customer, vendor, expiresAt, graceEndsAt, limits }: NextLicenseView,
): LicenseView {
  const { sites, nodes } = license.limits;
  return {
    ...license,
    ...{ licenseId, tier, customer, vendor, expiresAt, graceEndsAt, status: 'active' },
    limits: {
      sites: { used: sites.used, limit: limits.sites },
      nodes: { used: nodes.used, limit: limits.nodes },
      features: limits.features,
      service: limits.service,
    },
  };
}

/** One property of the license, before and after a change. */
export interface LicenseDifference {
  readonly what: string;
  readonly before: string;
  readonly after: string;
  readonly isChanged: boolean;
}

/** Compares the current license with another one. `now`: ms since the epoch. */
export function licenseDifferences(
  before: LicenseView,
  after: LicenseView,
  now: number,
): readonly LicenseDifference[] {
  const rows: readonly (readonly [string, (view: LicenseView) => string])[] = [
    ['License', ({ licenseId }) => licenseId ?? 'none'],
    ['Tier', ({ tier }) => tier],
    ['Customer', ({ customer }) => customer ?? '–'],
    [
      'Expires',
      ({ expiresAt }) => (expiresAt === null ? '–' : `${dayOf(expiresAt)}, ${timeLeft(expiresAt, now)}`),
    ],
    ['Locations', ({ limits }) => usageWords(limits.sites)],
    ['Nodes', ({ limits }) => usageWords(limits.nodes)],
    ['Features', ({ limits }) => featureWords(limits.features)],
    ['Per service and node', ({ limits }) => serviceLimitWords(limits.service)],
    ['Lease term', ({ leaseMs }) => lengthOfTime(leaseMs)],
  ];
  return rows.map(([what, format]) => {
    const [was, is] = [format(before), format(after)];
    return { what, before: was, after: is, isChanged: was !== is };
  });
}

/** `2027-03-01`, in UTC like the dates in licenses. */
export function dayOf(at: number): string {
  return new Date(at).toISOString().slice(0, 10);
}

/** Nodes with an expired lease, or degraded nodes. */
export interface LeaseProblem {
  readonly state: 'expired' | 'degraded';
  readonly nodes: readonly string[];
}

/** Nodes without a valid lease, the more severe state first. */
export function leaseProblems(nodes: Iterable<Pick<NodeView, 'name' | 'lease'>>): readonly LeaseProblem[] {
  const all = [...nodes];
  return (['degraded', 'expired'] as const).flatMap((state) => {
    const named = all.filter(({ lease }) => lease?.state === state).map(({ name }) => name);
    return named.length === 0 ? [] : [{ state, nodes: named.sort() }];
  });
}

/** `6 d left`, for a lease. undefined: the node has none. */
export function leaseLeft({ expiresAt }: NodeLeaseView, now: number): string | undefined {
  return expiresAt === null ? undefined : timeLeft(expiresAt, now);
}
