import { type ApiTokenUse, type ApiTokenView, type NewApiTokenView, rightsText } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago, localTime } from '../../terminal/output/text.js';
import { addProgramRightsOptions, type RightsOptions, rightsFrom } from './rights-options.js';

function useText(use: ApiTokenUse | null): string {
  return use === null ? 'never' : `${ago(use.at)} from ${use.address}`;
}

function graceText({ name, previous }: ApiTokenView): string {
  if (previous === null) return '';
  return `The old value of ${name} works until ${localTime(previous.expiresAt)}. Last used: ${useText(previous.lastUse)}.\n`;
}

function tokenList(tokens: readonly ApiTokenView[]): string {
  if (tokens.length === 0) return 'No API tokens. Create one: shoal api-token create NAME --role ROLE\n';
  const table = formatTable(tokens, [
    { heading: 'NAME', cell: (t) => t.name },
    { heading: 'STATE', cell: (t) => t.state },
    { heading: 'RIGHTS', cell: rightsText },
    { heading: 'EXPIRES', cell: (t) => localTime(t.expiresAt) },
    { heading: 'LAST USED', cell: (t) => useText(t.lastUse) },
    { heading: 'ISSUED BY', cell: (t) => t.issuedBy },
  ]);
  return table + tokens.map(graceText).join('');
}

/** Only the token goes to standard output, so that scripts can capture it. */
function showOnce(context: CommandContext, issued: NewApiTokenView, more: string): void {
  context.show(issued, ({ token }) => `${token}\n`);
  if (context.json) return;
  context.note(
    `Valid as ${rightsText(issued)} until ${localTime(issued.expiresAt)}. It won't be shown again.`,
  );
  context.note(more);
}

/** `shoal api-token create|ls|rotate|resume|revoke`. */
export function addApiTokenCommands(program: Command): void {
  const group = program
    .command('api-token')
    .description('Manage API tokens for pipelines and other programs');
  addProgramRightsOptions(
    group.command('create').argument('<name>', 'A name for the token; the audit log shows it as token:NAME'),
    'viewer',
  )
    .description('Create an API token and print it; it is shown only once')
    .option('--ttl <duration>', 'How long the token is valid: 1m to 730d', '90d')
    .action(
      action(async (context, name: string, flags: RightsOptions & { ttl: string }) => {
        const input = { name, ttl: flags.ttl, ...rightsFrom(flags) };
        const issued = await context.withClient((client) => client.call('api-token.create', input));
        showOnce(context, issued, 'Set it as SHOAL_TOKEN, or send the header "Authorization: Bearer TOKEN".');
      }),
    );
  group
    .command('ls')
    .description('List API tokens with their rights, expiry and last use')
    .action(
      action(async (context) => {
        const { tokens } = await context.withClient((client) => client.call('api-token.list', {}));
        context.show(tokens, tokenList);
      }),
    );
  group
    .command('rotate')
    .argument('<name>', 'The name of the token, from "shoal api-token ls"')
    .description('Give an API token a new value and print it; its rights stay the same')
    .option('--grace <duration>', 'How long the old value keeps working: 0s to 30d', '1h')
    .option('--ttl <duration>', 'How long the new value is valid (default: as long as the old one was)')
    .action(
      action(async (context, name: string, flags: { grace: string; ttl?: string }) => {
        const issued = await context.withClient((client) =>
          client.call('api-token.rotate', { name, ...flags }),
        );
        showOnce(context, issued, graceText(issued).trim() || 'The old value no longer works.');
      }),
    );
  group
    .command('resume')
    .argument('<name>', 'The name of the token, from "shoal api-token ls"')
    .description('Let a suspended API token work again, with the same value')
    .action(
      action(async (context, name: string) => {
        const resumed = await context.withClient((client) => client.call('api-token.resume', { name }));
        context.show(resumed, ({ state }) => `${name} is ${state}\n`);
      }),
    );
  group
    .command('revoke')
    .argument('<name>', 'The name of the token, from "shoal api-token ls"')
    .description('Revoke an API token immediately')
    .action(
      action(async (context, name: string) => {
        const revoked = await context.withClient((client) => client.call('api-token.revoke', { name }));
        context.show(revoked, () => `revoked ${name}\n`);
      }),
    );
}
