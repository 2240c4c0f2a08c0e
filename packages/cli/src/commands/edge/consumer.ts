import { type ConsumerChange, type ConsumerView, listed, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago, localTime, printable, warningText } from '../../terminal/output/text.js';

function consumerTable(consumers: readonly ConsumerView[]): string {
  return formatTable(consumers, [
    { heading: 'CONSUMER', cell: ({ name }) => printable(name) },
    { heading: 'LAST USE', cell: ({ lastUsedAt }) => (lastUsedAt === null ? '-' : ago(lastUsedAt)) },
    {
      heading: 'KEY CREATED',
      cell: ({ keys }) => (keys.length === 0 ? '-' : ago(keys.at(-1)?.createdAt ?? 0)),
    },
    { heading: 'BY', cell: ({ keys }) => printable(keys.at(-1)?.createdBy ?? '-') },
    {
      heading: 'OLD KEY ENDS',
      cell: ({ keys }) => (keys.length < 2 ? '-' : localTime(keys.at(-2)?.expiresAt ?? 0)),
    },
  ]);
}

async function list(context: CommandContext, search = ''): Promise<void> {
  const { consumers, unreached } = await context.withClient((client) =>
    client.call('consumer.list', { search }),
  );
  context.show(consumers, consumerTable);
  if (unreached.length > 0)
    context.note(warningText(`The last uses lack those on ${listed(unreached, 5)}`, context.paint).trimEnd());
}

/** A single key stands alone on its line, so that a script can take it. */
function showKeys(context: CommandContext, change: ConsumerChange): void {
  const { keys, unconfirmed } = change;
  context.show(change, () =>
    keys.map(({ name, key }) => (keys.length === 1 ? `${key}\n` : `${name} ${key}\n`)).join(''),
  );
  if (context.json) return;
  context.note("Copy it now: a key can't be shown again. Clients send it in the header X-Api-Key.");
  if (unconfirmed.length > 0)
    context.note(warningText(`It doesn't work yet on ${listed(unconfirmed, 5)}`, context.paint).trimEnd());
}

async function create(context: CommandContext, names: string[]): Promise<void> {
  showKeys(context, await context.withClient((client) => client.call('consumer.create', { names })));
}

async function rotate(
  context: CommandContext,
  name: string,
  { overlap }: { overlap: string },
): Promise<void> {
  showKeys(context, await context.withClient((client) => client.call('consumer.rotate', { name, overlap })));
}

async function revoke(context: CommandContext, name: string): Promise<void> {
  const change = await context.withClient((client) => client.call('consumer.revoke', { name }));
  if (change.unconfirmed.length === 0) return context.show(change, () => `revoked the keys of ${name}\n`);
  throw new ShoalError(
    'wait-timeout',
    `The keys of ${name} are revoked, but may still work on ${listed(change.unconfirmed, 5)}`,
    {
      hint: 'Each node gets the change as soon as it can be reached. Until then, "shoal status" names it.',
    },
  );
}

/** `shoal consumer ls|create|rotate|revoke`. */
export function addConsumerCommands(program: Command): void {
  const consumer = program.command('consumer').description('Manage the API keys of your clients');
  consumer
    .command('ls')
    .argument('[text]', 'List only names that contain this text')
    .description('List the consumers, with their keys and last use')
    .action(action(list));
  consumer
    .command('create')
    .argument('<name...>', 'The names of up to 100 consumers, such as partner-a')
    .description('Create consumers, and print their API keys; a key is shown only once')
    .action(action(create));
  consumer
    .command('rotate')
    .argument('<name>', 'The name of the consumer')
    .description('Print a new API key for a consumer; its old one works for a while')
    .option('--overlap <duration>', 'How long the old key still works, at most 90d', '7d')
    .action(action(rotate));
  consumer
    .command('revoke')
    .argument('<name>', 'The name of the consumer')
    .description("End all of a consumer's API keys; exits with 6 if a load balancer has not confirmed")
    .action(action(revoke));
}
