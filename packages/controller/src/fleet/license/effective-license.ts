import { isDeepStrictEqual } from 'node:util';
import {
  freeLimits,
  freeTier,
  type License,
  type LicenseLimits,
  type LicenseProblemView,
  type LicenseState,
  type LicenseStatus,
  licenseStatus,
  type NextLicenseView,
  removeLicense,
  type Tier,
} from '@shoal/common';
import { adviceOf } from './advice.js';
import { periodOf } from './period-text.js';
import { summaryOf } from './summary.js';
import { canBeInForce, changeTimes, coveredUntil, gapOf, licenseTimeline } from './timeline.js';

/** Source of installed licenses. Other licenses have the path of their file as source. */
export const installedSource = 'installed';

/** A checked license text: `license` unless it is refused, and `problem` unless it is valid now or later. */
export interface JudgedLicense {
  /** `installed`, or the file's path. */
  readonly source: string;
  readonly license?: License;
  /** Set if it has expired or is refused. */
  readonly problem?: LicenseProblemView;
}

/** What the cluster is licensed for now. */
export interface EffectiveLicense {
  readonly tier: Tier;
  readonly limits: LicenseLimits;
  /** The license in force; if there is none, the one that expired last. */
  readonly license: License | null;
  readonly status: LicenseStatus | null;
  /** `refused`: there are licenses, but none is valid, for another reason than having expired. */
  readonly state: LicenseState | 'none' | 'refused';
  /** Licenses that take effect later. */
  readonly next: readonly NextLicenseView[];
  readonly gap: { readonly from: number; readonly until: number } | null;
  /** End of the time that is licensed without a gap; null: no license is in force. */
  readonly coveredUntil: number | null;
  /** When a license starts or expires next, ms since the epoch; null: never. */
  readonly changesAt: number | null;
  /** Why licenses are not in use. */
  readonly problems: readonly LicenseProblemView[];
}

type Good = JudgedLicense & { readonly license: License };

/** Determines the license in force at `now` (trusted time), or the free tier. */
export function effectiveLicense(judged: readonly JudgedLicense[], now: number): EffectiveLicense {
  const good = distinct(judged.filter(isGood));
  const licenses = good.map(({ license }) => license);
  const periods = licenseTimeline(licenses, now);
  const { license } = periods[0];
  const problems = judged.flatMap(({ problem }) => (problem === undefined ? [] : [problem]));
  const next: NextLicenseView[] = [];
  for (const one of good) {
    if (one.license === license) continue;
    const period = periodOf(one.license, licenses, periods);
    if (period.from === null) problems.push(superseded(one, period.message, good));
    else next.push(nextView(one, { from: period.from, message: period.message }));
  }
  const rest = {
    next: next.sort((a, b) => a.countsFrom - b.countsFrom),
    gap: gapOf(periods),
    coveredUntil: coveredUntil(periods),
    changesAt: changeTimes(licenses, now)[0] ?? null,
    problems,
  };
  if (license === null)
    return { tier: freeTier, limits: freeLimits, ...withoutLicense(judged, now), ...rest };
  const status = licenseStatus(license, now);
  return { tier: license.tier, limits: license.limits, license, status, state: status.state, ...rest };
}

/** Whether a license is in force. */
export function isLicensed({ state }: Pick<EffectiveLicense, 'state'>): boolean {
  return canBeInForce(state);
}

/** How to name the license in a sentence: `the license lic-7 (e-commerce)`, `the free tier`. */
export function nameOf(effective: EffectiveLicense): string {
  if (isLicensed(effective) && effective.license !== null) {
    return `the license ${effective.license.id} (${effective.tier})`;
  }
  return 'the free tier';
}

/** The license that expired last, unless a refused one would have lasted longer. */
function withoutLicense(
  judged: readonly JudgedLicense[],
  now: number,
): Pick<EffectiveLicense, 'license' | 'status' | 'state'> {
  const over = judged.flatMap(({ license, problem }) =>
    license !== undefined && problem?.reason === 'expired' ? [license] : [],
  );
  const last = over.sort((a, b) => b.expiresAt - a.expiresAt)[0];
  const refused = judged.flatMap(({ problem }) =>
    problem === undefined || problem.reason === 'expired' ? [] : [problem.known?.expiresAt ?? 0],
  );
  if (refused.length > 0 && Math.max(...refused) >= (last?.expiresAt ?? 0))
    return { license: null, status: null, state: 'refused' };
  if (last === undefined) return { license: null, status: null, state: 'none' };
  return { license: last, status: licenseStatus(last, now), state: 'expired' };
}

function isGood(judged: JudgedLicense): judged is Good {
  return judged.license !== undefined && judged.problem === undefined;
}

/**
 * Removes duplicates, such as a license that is both installed and in a file; oldest first. A license that
 * was reissued with the same id is not a duplicate.
 */
function distinct(good: readonly Good[]): Good[] {
  return [...good]
    .sort((a, b) => a.license.issuedAt - b.license.issuedAt)
    .filter(
      ({ license }, index, all) => all.findIndex((one) => isDeepStrictEqual(one.license, license)) === index,
    );
}

function nextView(
  { license, source }: Good,
  { from, message }: { readonly from: number; readonly message: string },
): NextLicenseView {
  return { ...summaryOf(license), source, limits: license.limits, countsFrom: from, message };
}

function superseded(one: Good, why: string, all: readonly Good[]): LicenseProblemView {
  const { license, source } = one;
  return {
    source,
    licenseId: license.id,
    known: summaryOf(license),
    reason: 'superseded',
    message: `the license ${license.id} (${license.tier}) ${why}`,
    ...supersededAdvice(one, all),
  };
}

function supersededAdvice(one: Good, all: readonly Good[]): ReturnType<typeof adviceOf> {
  const { source, license } = one;
  if (source !== installedSource)
    return adviceOf(`When you no longer need it, remove "license: ${source}" from controller.yaml`);
  const isAlone = all.every((other) => other === one || other.license.id !== license.id);
  return isAlone
    ? adviceOf('', [removeLicense(license.id, 'Remove it when you no longer need it')])
    : adviceOf(`Keep it. A newer license has the same id, and shoal license rm ${license.id} removes both`);
}
