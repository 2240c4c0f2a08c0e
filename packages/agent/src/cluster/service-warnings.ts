import type { NodeReport } from '@shoal/common';
import type { Telemetry } from '../observe/telemetry.js';

/** Adds the warnings that come from the services' logs to those of their health checks. */
export function withWarnings(
  report: NodeReport,
  { exportProblems, sandbox }: Pick<Telemetry, 'exportProblems' | 'sandbox'>,
): NodeReport {
  const services = report.services?.map((status) => {
    const { service = '', startedAtMs = 0 } = status;
    const added = [exportProblems.get(service), sandbox.warning(service, Number(startedAtMs))].filter(
      Boolean,
    );
    return added.length === 0
      ? status
      : { ...status, warning: [status.warning || [], added].flat().join('; ') };
  });
  return { ...report, ...(services && { services }) };
}
