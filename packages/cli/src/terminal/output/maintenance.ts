import {
  type MaintenanceNodeView,
  type MaintenanceRunView,
  maintenanceNodeWords,
  maintenanceSummary,
  ShoalError,
} from '@shoal/common';
import { formatTable } from './table.js';
import { ago, type Palette, printable } from './text.js';

/**
 * Reads `--batch`: a number of nodes, or a share like `25%`.
 * @throws ShoalError `invalid_input`
 */
export function batchSize(text: string): number | string {
  if (/^[1-9]\d{0,4}$/.test(text)) return Number(text);
  if (/^([1-9]\d?|100)%$/.test(text)) return text;
  throw new ShoalError(
    'argument-invalid',
    `--batch: expected a number of nodes or a share like 25%, found "${text}"`,
  );
}

function statusWord({ status }: MaintenanceNodeView, paint: Palette): string {
  const word = maintenanceNodeWords[status];
  if (status === 'failed') return paint.bad(word);
  if (status === 'skipped' || status === 'undone') return paint.warn(word);
  return status === 'done' ? paint.good(word) : word;
}

/** A line of progress. */
export function maintenanceLine(node: MaintenanceNodeView, paint: Palette): string {
  return `${node.node}  ${statusWord(node, paint)}: ${printable(node.message)}\n`;
}

/** A run with its nodes, and the output of those that failed or are in progress. */
export function maintenanceText(run: MaintenanceRunView, paint: Palette): string {
  const table = formatTable(run.nodes, [
    { heading: 'NODE', cell: ({ node }) => node },
    { heading: 'STATUS', cell: (node) => statusWord(node, paint) },
    { heading: 'DETAILS', cell: ({ message }) => printable(message) },
  ]);
  // A plan hasn't been started by anyone.
  if (run.by === '') return table;
  const outputs = run.nodes
    .filter(({ output }) => output !== '')
    .map(
      ({ node, output }) =>
        `\nOutput of ${node}:\n${output
          .split('\n')
          .map((line) => `  ${printable(line)}\n`)
          .join('')}`,
    );
  const origin = paint.dim(`(run ${run.id}, started by ${printable(run.by)} ${ago(run.startedAt)})`);
  const cause = run.cause === '' ? '' : `${printable(run.cause)}\n`;
  return `${paint.bold(maintenanceSummary(run))} ${origin}\n${cause}\n${table}${outputs.join('')}`;
}
