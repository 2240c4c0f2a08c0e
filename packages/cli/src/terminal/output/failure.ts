import { type FailureView, rollbackFailureWords } from '@shoal/common';
import { type Palette, printable } from './text.js';

/** A failure on a node as text: node, service, step, and the output of the failed command. */
export function failureLines(node: string, failure: FailureView, paint: Palette): string {
  const service = failure.service === '' ? '' : `, service ${failure.service}`;
  const head = `${paint.bad('failed')} on ${paint.bold(node)}${service}, step ${failure.step}: ${printable(failure.message)}\n`;
  const output = failure.output
    .split('\n')
    .filter((line) => line.trim() !== '' && !failure.message.includes(line.trim()))
    .map((line) => `  ${printable(line)}\n`)
    .join('');
  const broken = rollbackFailureWords(failure);
  return head + output + (broken ? `  ${paint.bad(`the ${printable(broken)}`)}\n` : aftermath(failure));
}

function aftermath({ undone, untouched, lastingSteps }: FailureView): string {
  if (untouched === true) return '  nothing was changed; the node keeps running as before\n';
  if (undone && lastingSteps !== undefined)
    return `  its changes were rolled back, except for what has no undo command: ${printable(lastingSteps.join(', '))}\n`;
  return undone ? '  its changes were rolled back; the node runs its last good configuration\n' : '';
}
