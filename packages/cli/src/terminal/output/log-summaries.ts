import {
  escapeInvisible,
  formatBytes,
  formatDuration,
  logSourceTitle,
  logUsageText,
  type OperationOutput,
} from '@shoal/common';
import type { FieldValues } from '@shoal/common/log-search';
import { formatTable } from './table.js';
import { ago, localTime } from './text.js';

/** Characters of the longest bar. */
const barWidth = 40;
/** Longer values are cut, in characters. */
const longestValue = 80;

/** A bar for each step of a histogram, and the total. */
export function histogramText({ since, stepMs, counts }: OperationOutput<'log.histogram'>): string {
  const most = Math.max(1, ...counts);
  const total = counts.reduce((sum, count) => sum + count, 0);
  const table = formatTable(
    counts.map((count, step) => ({ count, at: since + step * stepMs })),
    [
      { heading: 'FROM', cell: ({ at }) => localTime(at) },
      { heading: 'LINES', cell: ({ count }) => String(count), right: true },
      { heading: '', cell: ({ count }) => '█'.repeat(Math.ceil((count / most) * barWidth)) },
    ],
  );
  return `${table}${total} ${total === 1 ? 'line' : 'lines'}, in steps of ${formatDuration(stepMs)}\n`;
}

/** The frequent values of each field, with their share of `total` lines. */
export function fieldsText(fields: readonly FieldValues[], total: number): string {
  const rows = fields.flatMap(({ field, isOrigin, lines, distinct, values }) => {
    // The origin is selected by flags, not by conditions.
    const name = isOrigin ? `--${field}` : escapeInvisible(field);
    const named = values.map(({ value, count }, index) => ({
      field: index === 0 ? name : '',
      value: isOrigin && field === 'source' ? sourceText(value) : valueText(value),
      count,
    }));
    const count = lines - values.reduce((sum, one) => sum + one.count, 0);
    return count === 0
      ? named
      : [...named, { field: '', value: `(${distinct - values.length} more)`, count }];
  });
  return formatTable(rows, [
    { heading: 'FIELD', cell: ({ field }) => field },
    { heading: 'LINES', cell: ({ count }) => String(count), right: true },
    { heading: 'SHARE', cell: ({ count }) => `${((count / total) * 100).toFixed(1)}%`, right: true },
    { heading: 'VALUE', cell: ({ value }) => value },
  ]);
}

/** How far back each source reaches, and its size. */
export function usageText(usage: OperationOutput<'log.usage'>): string {
  const table = formatTable(usage.sources, [
    { heading: 'SERVICE', cell: ({ service }) => valueText(service) || '(other logs)' },
    { heading: 'SOURCE', cell: ({ source }) => sourceText(source) },
    { heading: 'SIZE', cell: ({ bytes }) => formatBytes(bytes), right: true },
    { heading: 'LINES', cell: ({ lines }) => String(lines), right: true },
    { heading: 'OLDEST LINE', cell: ({ oldestAt }) => `${localTime(oldestAt)} (${ago(oldestAt)})` },
  ]);
  const summary = logUsageText(usage, { bytes: formatBytes, duration: formatDuration });
  return usage.sources.length === 0 ? `${summary}\n` : `${table}\n${summary}\n`;
}

function sourceText(source: string): string {
  const title = logSourceTitle(source);
  return valueText(title === source ? source : `${source} (${title})`);
}

function valueText(value: string): string {
  return escapeInvisible(value.length > longestValue ? `${value.slice(0, longestValue)}…` : value);
}
