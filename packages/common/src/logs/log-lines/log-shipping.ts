import { formatDuration } from '../../base/config/duration.js';
import { formatBytes } from '../../base/config/size.js';
import { counted } from '../../base/text/listed.js';

/** How far a node's logs are behind, and what it had to drop. */
export interface LogShipping {
  /** Unread bytes of log files, and the spool. */
  readonly lagBytes: number;
  /** Age of the oldest line that the controller hasn't stored. */
  readonly lagSeconds: number;
  /** Lines that were removed before they were sent. */
  readonly droppedLines: number;
  /** When that last happened, milliseconds since the epoch; 0: never. */
  readonly droppedAtMs: number;
  /** Why a log file can't be kept within its size limit; empty if all can. */
  readonly trimProblem: string;
}

/** What people should know about a node's logs. */
export interface LogShippingWarning {
  readonly code: 'logs-behind' | 'logs-dropped' | 'logs-unbounded';
  /** A sentence without a capital and a full stop. */
  readonly text: string;
}

const noticeableSeconds = 30;
const droppedShownMs = 24 * 3_600_000;

/** `now`: by the node's clock. */
export function logShippingWarnings(logs: LogShipping, now: number): LogShippingWarning[] {
  const { lagBytes, lagSeconds, droppedLines, droppedAtMs, trimProblem } = logs;
  const warnings: LogShippingWarning[] = [];
  if (lagSeconds >= noticeableSeconds) {
    const size = lagBytes > 0 ? ` (${formatBytes(lagBytes)})` : '';
    warnings.push({
      code: 'logs-behind',
      text: `logs are ${formatDuration(lagSeconds * 1000)} behind${size}`,
    });
  }
  if (droppedLines > 0 && now - droppedAtMs < droppedShownMs) {
    const ago = formatDuration(Math.max(1, Math.ceil((now - droppedAtMs) / 60_000)) * 60_000);
    const text = `unsent logs were dropped for lack of space in the last ${ago} (${counted(droppedLines, 'line')} so far)`;
    warnings.push({ code: 'logs-dropped', text });
  }
  if (trimProblem !== '')
    warnings.push({
      code: 'logs-unbounded',
      text: `a log file can't be trimmed, and may fill the disk: ${trimProblem}`,
    });
  return warnings;
}
