import { type ReceiverTestView, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { action } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { printable } from '../../terminal/output/text.js';

function resultTable(receivers: readonly ReceiverTestView[]): string {
  return formatTable(receivers, [
    { heading: 'RECEIVER', cell: ({ receiver }) => receiver },
    { heading: 'RESULT', cell: ({ error }) => (error === null ? 'accepted' : `failed: ${printable(error)}`) },
  ]);
}

/** `shoal alert test`. */
export function addAlertCommands(program: Command): void {
  const alert = program.command('alert').description('Test the receivers of alerts');
  alert
    .command('test')
    .description('Send a test message to all receivers; exits with 6 if one fails')
    .action(
      action(async (context) => {
        const answer = await context.withClient((client) => client.call('alert.test', {}));
        context.show(answer.receivers, resultTable);
        const failed = answer.receivers.filter(({ error }) => error !== null).length;
        if (failed > 0) {
          throw new ShoalError('alert-not-sent', `${failed} of ${answer.receivers.length} receivers failed`);
        }
      }),
    );
}
