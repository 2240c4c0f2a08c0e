import type { OperationInput, TokenView } from '@shoal/common';
import { tokenPurpose } from '@shoal/common/words';
import type { Command } from 'commander';
import { action } from '../../terminal/context.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago, localTime } from '../../terminal/output/text.js';

interface CreateFlags extends Omit<OperationInput<'token.create'>, 'labels'> {
  readonly label?: readonly string[];
}

function tokenTable(tokens: readonly TokenView[]): string {
  return formatTable(tokens, [
    { heading: 'ID', cell: (t) => t.id },
    { heading: 'STATE', cell: (t) => t.state },
    { heading: 'USES LEFT', cell: (t) => `${t.usesLeft}/${t.uses}`, right: true },
    { heading: 'EXPIRES', cell: (t) => localTime(t.expiresAt) },
    { heading: 'CREATED', cell: (t) => ago(t.createdAt) },
    { heading: 'BY', cell: (t) => t.createdBy },
    { heading: 'FOR', cell: (t) => tokenPurpose(t) },
  ]);
}

/** `shoal token create|ls|revoke`. */
export function addTokenCommands(program: Command): void {
  const token = program
    .command('token')
    .description('Manage join tokens, which let new hosts join the cluster');
  token
    .command('create')
    .description('Create a join token and print it; it is shown only once')
    .option(
      '--ttl <duration>',
      'How long the token is valid, e.g. 30m, 24h (default: 1h, or 3650d if ephemeral)',
    )
    .option(
      '--uses <count>',
      'How many hosts can join with the token (default: 1, or a million if ephemeral)',
      positiveInteger,
    )
    .option('--site <name>', 'Admit only nodes at this location')
    .option('--label <name...>', 'Give its nodes labels, by which services can select them')
    .option(
      '--ephemeral',
      'For an autoscaling group: its nodes hold no data, and are forgotten when their hosts are gone; needs --site',
    )
    .option('--forget-after <duration>', "How long an ephemeral node's host must be gone (default: 10m)")
    .action(
      action(async (context, { label: labels, ...flags }: CreateFlags) => {
        const made = await context.withClient((client) =>
          client.call('token.create', { ...flags, ...(labels && { labels }) }),
        );
        context.show(made, (t) => `${t.token}\n`);
        if (!context.json) {
          context.note(
            `Valid for ${made.uses === 1 ? 'one host' : `${made.uses} hosts`} until ${localTime(made.expiresAt)}. ` +
              'Add it to /etc/shoal/agent.yaml on the host: cluster: { controller: HOST:9898, token: ... }' +
              (made.site === undefined ? '' : `, and node: { site: ${made.site} }`),
          );
        }
      }),
    );
  token
    .command('ls')
    .description('List join tokens')
    .action(
      action(async (context) => {
        const answer = await context.withClient((client) => client.call('token.list', {}));
        context.show(answer.tokens, tokenTable);
      }),
    );
  token
    .command('revoke')
    .argument('<id>', 'The id of the token, from "shoal token ls"')
    .description('Revoke a join token; nodes that joined with it stay in the cluster')
    .action(
      action(async (context, id: string) => {
        const revoked = await context.withClient((client) => client.call('token.revoke', { id }));
        context.show(revoked, (t) => `revoked ${t.id}\n`);
      }),
    );
}
