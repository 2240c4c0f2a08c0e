import { isMapping } from '../../base/config/is-mapping.js';
import { reportLimits } from './report-limits.js';
import type { ReportValues } from './report-views.js';

/** The rows that a report's command printed, or what is wrong with them. */
export function parseRows(text: string): readonly ReportValues[] | { readonly fault: string } {
  let rows: unknown;
  try {
    rows = JSON.parse(text);
  } catch {
    return { fault: "its output isn't JSON" };
  }
  if (!Array.isArray(rows) || !rows.every(isMapping)) return { fault: "its output isn't a list of objects" };
  const columns = new Set<string>();
  for (const [column, value] of rows.flatMap((row) => Object.entries(row))) {
    if (typeof value === 'object' && value !== null)
      return { fault: `the column ${JSON.stringify(column)} contains a list or an object` };
    columns.add(column);
  }
  if (columns.size > reportLimits.columns)
    return { fault: `it has more than ${reportLimits.columns} columns` };
  return rows as ReportValues[];
}
