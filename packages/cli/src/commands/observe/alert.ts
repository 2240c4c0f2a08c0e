import {
  type ReceiverTestView,
  ShoalError,
  type SilenceTarget,
  type SilenceView,
  silencedAlerts,
} from '@shoal/common';
import type { Command } from 'commander';
import { action } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { left, localTime, printable } from '../../terminal/output/text.js';

function resultTable(receivers: readonly ReceiverTestView[]): string {
  return formatTable(receivers, [
    { heading: 'RECEIVER', cell: ({ receiver }) => receiver },
    { heading: 'RESULT', cell: ({ error }) => (error === null ? 'accepted' : `failed: ${printable(error)}`) },
  ]);
}

function silenceTable(silences: readonly SilenceView[]): string {
  if (silences.length === 0) return 'No alerts are silenced.\n';
  return formatTable(silences, [
    { heading: 'ID', cell: ({ id }) => id },
    { heading: 'ALERTS', cell: silencedAlerts },
    { heading: 'LEFT', cell: ({ endsAt }) => left(endsAt) },
    { heading: 'BY', cell: ({ createdBy }) => printable(createdBy) },
    { heading: 'REASON', cell: ({ reason }) => printable(reason) },
  ]);
}

interface SilenceFlags extends SilenceTarget {
  readonly for?: string;
  readonly reason: string;
}

/** `shoal alert silence|silences|unsilence|test`. */
export function addAlertCommands(program: Command): void {
  const alert = program.command('alert').description('Silence alerts, and test their receivers');
  alert
    .command('silence')
    .description('Stop sending some alerts for a time; the status still shows them')
    .option('--node <name>', "Silence this node's alerts, except those about failing requests")
    .option('--service <name>', "Silence this service's alerts")
    .option('--alert <code>', 'Silence only the alerts with this code, such as disk-nearly-full')
    .option('--for <duration>', 'How long the silence lasts, at most 30d (default: 2h)')
    .requiredOption('--reason <text>', 'Record why, for the others who are on call')
    .action(
      action(async (context, { for: duration, ...flags }: SilenceFlags) => {
        const made = await context.withClient((client) =>
          client.call('alert.silence', { ...flags, ...(duration !== undefined && { duration }) }),
        );
        context.show(made, () => `silenced ${silencedAlerts(made)} until ${localTime(made.endsAt)}\n`);
        if (!context.json) context.note(`To end it earlier: shoal alert unsilence ${made.id}`);
      }),
    );
  alert
    .command('silences')
    .description('List the silences that are in force')
    .action(
      action(async (context) => {
        const { silences } = await context.withClient((client) => client.call('alert.list-silences', {}));
        context.show(silences, silenceTable);
      }),
    );
  alert
    .command('unsilence')
    .argument('<id>', 'The ID of the silence, from "shoal alert silences"')
    .description('End a silence early')
    .action(
      action(async (context, id: string) => {
        const ended = await context.withClient((client) => client.call('alert.unsilence', { id }));
        context.show(ended, () => `ended the silence of ${silencedAlerts(ended)}\n`);
      }),
    );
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
