import { type LicenseProblemView, lengthOfTime, plainText } from '@shoal/common';
import { type EffectiveLicense, isLicensed } from '../../fleet/license/effective-license.js';
import type { EventDraft } from './event-draft.js';

/** What the timeline has reported about the license. */
export interface KnownLicense {
  /** The license in force, with the time at which it was issued; null: none. */
  readonly inForce: string | null;
  readonly state: EffectiveLicense['state'];
  /** Ids of licenses that take effect later. */
  readonly next: readonly string[];
  /** Licenses that are refused, and why. */
  readonly refused: readonly string[];
}

export type SeenLicense = Pick<EffectiveLicense, 'license' | 'tier' | 'state' | 'next' | 'problems'>;

const longestMessage = 300;

/** An expired or superseded license isn't refused. */
function refusalsOf({
  problems,
}: SeenLicense): { readonly key: string; readonly problem: LicenseProblemView }[] {
  return problems
    .filter(({ reason }) => reason !== 'superseded' && reason !== 'expired')
    .map((problem) => ({ key: `${problem.source} ${problem.licenseId} ${problem.reason}`, problem }));
}

export function knownLicense(seen: SeenLicense): KnownLicense {
  const { license, state, next } = seen;
  return {
    inForce: isLicensed(seen) && license !== null ? `${license.id} ${license.issuedAt}` : null,
    state,
    next: next.map(({ licenseId }) => licenseId),
    refused: refusalsOf(seen).map(({ key }) => key),
  };
}

/** What happened to the license. `by`: who last requested a change of it; null: unknown. */
export function licenseEvents(
  before: KnownLicense,
  seen: SeenLicense,
  { now, by }: { readonly now: number; readonly by: string | null },
): EventDraft[] {
  const texts = [...inForceEvents(before, seen, now, by)];
  for (const { licenseId } of seen.next) {
    if (!before.next.includes(licenseId)) {
      texts.push({ kind: 'license', by, text: `The license ${licenseId} was installed for later` });
    }
  }
  for (const { key, problem } of refusalsOf(seen)) {
    if (before.refused.includes(key)) continue;
    const name = problem.licenseId === null ? 'A license' : `The license ${problem.licenseId}`;
    const text = `${name} is refused: ${plainText(problem.message, longestMessage)}`;
    texts.push({ kind: 'license', severity: 'warning', by, text });
  }
  return texts.map((draft) => ({ ...draft, link: '/license' }));
}

function inForceEvents(
  before: KnownLicense,
  seen: SeenLicense,
  now: number,
  by: string | null,
): EventDraft[] {
  const { license, tier, state } = seen;
  const { inForce } = knownLicense(seen);
  if (inForce !== before.inForce) {
    if (inForce !== null && license !== null)
      return [{ kind: 'license', by, text: `The license ${license.id} (${tier}) is in force` }];
    const [old = ''] = (before.inForce ?? '').split(' ');
    const has = state === 'expired' ? 'has expired' : 'is no longer in force';
    const text = `The license ${old} ${has}, so the limits of the free tier apply`;
    return [{ kind: 'license', severity: 'critical', by: state === 'expired' ? null : by, text }];
  }
  if (state === before.state || license === null) return [];
  if (state === 'expiring') {
    const text = `The license ${license.id} expires in ${lengthOfTime(license.expiresAt - now)}`;
    return [{ kind: 'license', severity: 'warning', text }];
  }
  if (state !== 'grace') return [];
  const text = `The license ${license.id} has expired, and its grace period has begun`;
  return [{ kind: 'license', severity: 'warning', text }];
}
