import type { LicenseWarningView } from '@shoal/common';
import { type Condition, conditionOf } from '../../records/feature/condition.js';

export const alertCodes = {
  'license-expiring': 'warning',
  'license-grace': 'critical',
  'license-expired': 'critical',
  'license-refused': 'critical',
} as const;
export type LicenseCondition = Condition<keyof typeof alertCodes>;

/** The warnings that the cluster will lose its license, or has lost it. `warnDay`: see `reachedWarnDay`. */
export function licenseConditions(warnings: readonly LicenseWarningView[], warnDay = 0): LicenseCondition[] {
  return warnings.flatMap(({ message: _, ...notice }): LicenseCondition[] => {
    const { code, severity, at } = notice;
    if (!(code in alertCodes)) return [];
    if (code === 'license-refused') return severity === 'critical' ? [conditionOf(code, notice)] : [];
    return [{ ...conditionOf('license-expiring', notice), expiry: { at: at ?? 0, days: warnDay } }];
  });
}
