import { isDeepStrictEqual } from 'node:util';
import {
  capitalized,
  type License,
  type LicenseOutcome,
  type LicenseSummaryView,
  type LicenseView,
  type LicenseWarningView,
} from '@shoal/common';
import type { EffectiveLicense } from './effective-license.js';
import type { Fleet } from './growth.js';
import { leaseTermMs } from './leases.js';
import { countSites, siteUses } from './site-use.js';
import type { StoredClock } from './stored-clock.js';
import { summaryOf } from './summary.js';
import { licenseWarnings } from './warnings.js';

/** What the view of a license depends on besides the license. */
export interface LicenseViewContext extends Fleet {
  /** Why the license doesn't allow nodes to move to their configured sites, by node. */
  readonly refusedMoves: ReadonlyMap<string, string>;
  /** Upper limit for the term of leases from the configuration, ms. */
  readonly leaseTtlMs: number | undefined;
  readonly time: Pick<StoredClock, 'now' | 'doubt'>;
}

/** Everything about the license that needs attention. */
export function warningsOf(
  effective: EffectiveLicense,
  { places, contents, refusedMoves, time }: LicenseViewContext,
): readonly LicenseWarningView[] {
  const names = new Set(places.map(({ name }) => name));
  return licenseWarnings({
    effective,
    now: time.now,
    doubt: time.doubt,
    nodes: places.length,
    sites: countSites(siteUses(places, contents), effective.limits.sites),
    refusedMoves: [...refusedMoves].filter(([name]) => names.has(name)).map(([node, why]) => ({ node, why })),
  });
}

/** The license as operations return it. */
export function licenseView(effective: EffectiveLicense, context: LicenseViewContext): LicenseView {
  const { places, contents, leaseTtlMs } = context;
  const { tier, limits, license, status, state, next, gap, coveredUntil, problems } = effective;
  const uses = siteUses(places, contents);
  const used = countSites(uses, limits.sites);
  return {
    tier,
    licenseId: license?.id ?? null,
    vendor: license?.vendor ?? null,
    customer: license?.customer ?? null,
    status: state,
    expiresAt: status?.expiresAt ?? null,
    graceEndsAt: status?.graceEndsAt ?? null,
    limits: {
      sites: { limit: limits.sites, used, ...(used < uses.size && { uncounted: uses.size - used }) },
      nodes: { limit: limits.nodes, used: places.length },
      features: limits.features,
      service: limits.service,
    },
    leaseMs: leaseTermMs(effective, leaseTtlMs),
    next,
    gap,
    coveredUntil,
    problems,
    warnings: warningsOf(effective, context),
  };
}

/** Fields that distinguish licenses with the same id. */
const summaryKeys = ['licenseId', 'tier', 'notBefore', 'expiresAt'] as const;

/** When a license that is installed at `now` takes effect, given the resulting state. */
export function outcomeOf(added: License, effective: EffectiveLicense, now: number): LicenseOutcome {
  const { id, tier } = added;
  const { license, next, problems } = effective;
  const is = summaryOf(added);
  const isIt = (view: Partial<LicenseSummaryView> | null): boolean =>
    view !== null && summaryKeys.every((key) => view[key] === is[key]);
  const outcome = (counts: LicenseOutcome['counts'], from: number | null, what: string): LicenseOutcome => ({
    ...{ licenseId: id, counts, from },
    message: `The license ${id} (${tier}) ${what}`,
  });
  if (license !== null && isDeepStrictEqual(license, added))
    return outcome('now', now, 'takes effect immediately');
  const later = next.find(isIt);
  if (later !== undefined) return outcome('later', later.countsFrom, later.message);
  const why = problems.find(({ known }) => isIt(known))?.message ?? '';
  return {
    ...outcome('never', null, 'is not used'),
    ...(why === '' ? {} : { message: capitalized(why) }),
  };
}
