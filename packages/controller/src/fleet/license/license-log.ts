import type { LicenseWarningView, Logger } from '@shoal/common';
import { byController } from '../../base/callers/actor.js';
import type { Write } from '../../base/store/store.js';
import { auditWrite } from '../../records/audit/audit.js';
import { type EffectiveLicense, nameOf } from './effective-license.js';
import { reachedWarnDay } from './warnings.js';

/** Logs each change of the license once. */
export class LicenseLog {
  readonly #logger: Logger;
  #logged = '';

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /**
   * Returns the audit record if the license changed without an operator's request. `requested`: an operator
   * requested it; `now`: the trusted time.
   */
  add(
    before: EffectiveLicense,
    after: EffectiveLicense,
    {
      warnings,
      now,
      requested,
    }: {
      readonly warnings: readonly LicenseWarningView[];
      readonly now: number;
      readonly requested: boolean;
    },
  ): Write[] {
    const text = summary(after, now);
    if (text === this.#logged) return [];
    const isFirst = this.#logged === '';
    this.#logged = text;
    const { license, tier, state } = after;
    this.#logger.info({ tier, licenseId: license?.id, customer: license?.customer, state }, 'license');
    for (const { severity, message } of warnings)
      this.#logger[severity === 'critical' ? 'error' : 'warn'](message);
    const isSame = before.license?.id === license?.id && before.license?.issuedAt === license?.issuedAt;
    if (requested || isFirst || (isSame && before.state === state)) return [];
    const input = { tier, licenseId: license?.id ?? null, state, before: nameOf(before) };
    const actor = byController;
    return [auditWrite({ at: now, actor, operation: 'license.changed', input, outcome: 'ok' })];
  }
}

/** Everything whose change is logged, except messages, which may contain the current time. */
function summary(effective: EffectiveLicense, now: number): string {
  const { license, state, problems, next } = effective;
  return [
    license?.id,
    license?.issuedAt,
    state,
    reachedWarnDay(effective, now),
    ...problems.flatMap(({ source, licenseId, reason }) => [source, licenseId, reason]),
    ...next.map(({ licenseId }) => licenseId),
  ].join('\n');
}
