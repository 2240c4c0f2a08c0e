import type { ReportValue, ReportView } from '../model/blueprint/report-views.js';

/** `lagSeconds` becomes `lag seconds`. */
export function reportHeading(column: string): string {
  return column.replace(/(?<=[a-z])[A-Z](?![A-Z])/g, (letter) => ` ${letter.toLowerCase()}`);
}

export function reportCell(value: ReportValue | undefined): string {
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  return value === undefined || value === null || value === '' ? '-' : String(value);
}

/** What a report leaves out. */
export function reportOmissions({ service, name, omittedRows, omittedNodes }: ReportView): string[] {
  const command = `shoal service report ${service} ${name} --node NODE`;
  return [
    ...(omittedRows > 0 ? [`Rows that aren't shown: ${omittedRows}.`] : []),
    ...(omittedNodes > 0 ? [`Nodes that weren't asked: ${omittedNodes}. To ask one: ${command}`] : []),
  ];
}
