import type { NodeReport } from '@shoal/common';

/** Adds warnings, by service, to those of the health checks. */
export function withWarnings(report: NodeReport, warnings: ReadonlyMap<string, string>): NodeReport {
  if (warnings.size === 0) return report;
  const services = (report.services ?? []).map((status) => {
    const added = warnings.get(status.service ?? '');
    if (added === undefined) return status;
    return { ...status, warning: status.warning ? `${status.warning}; ${added}` : added };
  });
  return { ...report, services };
}
