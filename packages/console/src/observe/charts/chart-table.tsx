import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { momentInChart } from '../../data/lib/time.js';
import type { PlotContent } from './plot.js';
import { chartRows } from './points.js';

/** A chart's values as a table, for screen readers. */
export function ChartTable({ content: { group, from, to } }: { content: PlotContent }): JSX.Element {
  const rows = chartRows(group, from, to);
  const labels = group.series.map(({ label }) => label).join('\n');
  // Charts are updated every second, but their tables only need new rows.
  const key = `${group.title}\n${labels}\n${rows.at(0)?.at} ${rows.at(-1)?.at} ${rows.length}`;
  return useMemo(
    () => (
      <div class="visually-hidden">
        <table>
          <caption>{group.title}</caption>
          <thead>
            <tr>
              <th scope="col">Time</th>
              {group.series.map(({ label }) => (
                <th key={label} scope="col">
                  {label}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(({ at, values }) => (
              <tr key={at}>
                <th scope="row">{momentInChart(at, to - from)}</th>
                {values.map((value, index) => (
                  <td key={group.series[index]?.label}>{value === undefined ? '–' : group.format(value)}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    ),
    [key],
  );
}
