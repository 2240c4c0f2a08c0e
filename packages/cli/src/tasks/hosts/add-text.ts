import { type AddHostResult, type AddHostStepState, ShoalError } from '@shoal/common';
import { listed } from '@shoal/common/words';
import type { AddEvent } from '@shoal/hosts/add';
import { formatTable } from '../../terminal/output/table.js';
import { type Palette, printable } from '../../terminal/output/text.js';

const colors: Record<AddHostStepState | AddHostResult['outcome'], keyof Palette> = {
  running: 'dim',
  waiting: 'warn',
  done: 'good',
  skipped: 'dim',
  failed: 'bad',
  added: 'good',
  unchanged: 'good',
  interrupted: 'warn',
};

/** A step's progress or output as a line; empty if it adds nothing. `width`: of the longest host name. */
export function progressLine(
  event: Extract<AddEvent, { type: 'step' | 'output' }>,
  width: number,
  paint: Palette,
): string {
  // The check has its own table.
  if (event.step === 'connect' || event.step === 'check') return '';
  const start = `${paint.bold(event.host.padEnd(width))}  ${event.step.padEnd(9)}`;
  if (event.type === 'output') return `${start}  ${paint.dim(`| ${printable(event.line)}`)}\n`;
  if (event.state === 'running') return '';
  return `${start}  ${paint[colors[event.state]](event.state)}${event.text && `: ${printable(event.text)}`}\n`;
}

/** The table of results, followed by each failure with its remedy. */
export function summary(results: readonly AddHostResult[], paint: Palette): string {
  const table = formatTable(results, [
    { heading: 'HOST', cell: ({ host }) => host },
    { heading: 'RESULT', cell: ({ outcome }) => paint[colors[outcome]](outcome) },
    { heading: 'AFTER', cell: ({ elapsedMs }) => `${(elapsedMs / 1000).toFixed(1)}s`, right: true },
    {
      heading: 'DETAIL',
      cell: (result) => (isAdded(result) ? printable(result.message) : `at step ${result.step}`),
    },
  ]);
  const failures = results
    .filter(({ outcome }) => outcome === 'failed')
    .map(({ host, message, hint }) => {
      const remedy = hint === undefined ? '' : `${printable(hint).replace(/^/gm, '  ')}\n`;
      return `\n${paint.bold(host)}: ${printable(message)}\n${remedy}`;
    });
  return `\n${table}${failures.join('')}`;
}

/** The error that sets the exit code; undefined if all hosts serve. */
export function additionError(results: readonly AddHostResult[]): ShoalError | undefined {
  const open = results.filter((result) => !isAdded(result)).map(({ host }) => host);
  if (open.length === 0) return undefined;
  const hosts =
    results.length === 1 ? open.join() : `${open.length} of ${results.length} hosts (${listed(open, 5)})`;
  const hint = 'Run the same command again to continue. Finished steps are skipped.';
  return results.some(({ outcome }) => outcome === 'interrupted')
    ? new ShoalError('host-add-interrupted', `Interrupted while adding ${hosts}`, { hint })
    : new ShoalError('host-add-failed', `Adding ${hosts} failed`, { hint });
}

function isAdded({ outcome }: AddHostResult): boolean {
  return outcome === 'added' || outcome === 'unchanged';
}
