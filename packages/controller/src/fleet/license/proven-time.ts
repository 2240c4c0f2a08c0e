import type { License } from '@shoal/common';
import type { JudgedLicense } from './effective-license.js';
import { licenseAt } from './timeline.js';

/**
 * The earliest time that it can be now, given what the vendor signed; at least `now`, the trusted time, which
 * lags after downtime.
 *
 * - A license proves the time at which it was issued, unless the wall clock is earlier.
 * - If no license is in force, one that is valid by the wall clock proves that it has started. This can't
 *   expire any other license.
 */
export function provenTime(
  licenses: readonly License[],
  { now, wall }: { readonly now: number; readonly wall: number },
): number {
  const made = licenses.map(({ issuedAt }) => issuedAt).filter((at) => at <= wall);
  const reached = Math.max(now, ...made);
  if (licenseAt(licenses, reached) !== null) return reached;
  const begun = licenses
    .filter(({ notBefore, expiresAt, graceMs }) => notBefore <= wall && wall < expiresAt + graceMs)
    .map(({ notBefore }) => notBefore)
    .filter((at) => at > reached);
  return begun.length === 0 ? reached : Math.min(...begun);
}

/** Licenses whose dates can prove the time; refused ones can't, except those with a doubtful clock. */
export function licensesOfTime(judged: readonly JudgedLicense[]): readonly License[] {
  return judged.flatMap(({ license, problem }) => {
    const isOfTime = problem === undefined || problem.reason === 'clock-doubtful';
    return license !== undefined && isOfTime ? [license] : [];
  });
}
