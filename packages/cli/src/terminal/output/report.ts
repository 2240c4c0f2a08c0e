import { type ReportView, reportCell, reportHeading, reportOmissions } from '@shoal/common';
import { type Column, formatTable } from './table.js';
import { type Palette, printable } from './text.js';

type Row = ReportView['rows'][number];

/** A service's report as a table, with the nodes that couldn't make it. */
export function reportText(report: ReportView, paint: Palette): string {
  const { description, from, rows, failures } = report;
  const columns = report.columns.map(
    (column): Column<Row> => ({
      heading: printable(reportHeading(column).toUpperCase()),
      right: rows.some(({ values }) => typeof values[column] === 'number'),
      cell({ values }) {
        const text = printable(reportCell(values[column]));
        return column === 'problem' && values[column] ? paint.bad(text) : text;
      },
    }),
  );
  const nodes: Column<Row>[] = from === 'each' ? [{ heading: 'NODE', cell: ({ node }) => node }] : [];
  const notes = [
    ...failures.map(({ node, reason }) => paint.bad(`No report from ${node}: ${printable(reason)}`)),
    ...reportOmissions(report),
  ];
  return [
    `${paint.bold(printable(description))}\n\n`,
    rows.length === 0 && failures.length > 0 ? '' : formatTable(rows, [...nodes, ...columns]),
    ...notes.map((note) => `${note}\n`),
  ].join('');
}
