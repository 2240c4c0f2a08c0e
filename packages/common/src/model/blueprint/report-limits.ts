import { parseDuration } from '../../base/config/duration.js';
import type { ReportDefinition } from './blueprint.js';

/** Limits of a report: its command's output and time, its rows and columns, and the nodes that are asked. */
export const reportLimits: Readonly<Record<'bytes' | 'timeoutMs' | 'rows' | 'columns' | 'nodes', number>> = {
  bytes: 2 * 1024 * 1024,
  timeoutMs: 600_000,
  rows: 1000,
  columns: 30,
  nodes: 50,
};

/** How long a report's command can take, in milliseconds. */
export function reportTimeoutMs({ timeout = '30s' }: Pick<ReportDefinition, 'timeout'>): number {
  return Math.min(parseDuration(timeout), reportLimits.timeoutMs);
}
