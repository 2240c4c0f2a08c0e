import type { License, LicenseSummaryView } from '@shoal/common';

/** Summary of a license, to show it and to identify it later. */
export function summaryOf({
  id,
  customer,
  vendor,
  tier,
  notBefore,
  expiresAt,
  graceMs,
}: License): LicenseSummaryView {
  return { licenseId: id, customer, vendor, tier, notBefore, expiresAt, graceEndsAt: expiresAt + graceMs };
}
