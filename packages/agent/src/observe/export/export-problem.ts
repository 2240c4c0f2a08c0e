import { plainText } from '@shoal/common';
import type { SenderState } from '@shoal/common/export';

/** How long rejected lines are reported, milliseconds. */
const lossShownMs = 3_600_000;

/** What is wrong with a service's export, for people; undefined if nothing is. `hasRoom`: of its spool. */
export function exportProblem(
  { failure, lastDrop }: SenderState,
  hasRoom: boolean,
  now: number,
): string | undefined {
  // A single failure is usually a connection that the server had just closed.
  if (failure !== undefined && failure.tries > 1) {
    const full = hasRoom ? '' : ', and their spool is full';
    return `its logs don't reach the collector${full}: ${plainText(failure.reason)}`;
  }
  if (lastDrop === undefined || now - lastDrop.at >= lossShownMs) return undefined;
  return `the collector rejected log lines in the last hour: ${plainText(lastDrop.reason)}`;
}
