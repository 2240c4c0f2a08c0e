import { type SessionView, ShoalError } from '@shoal/common';
import { type Command, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { readPassword } from '../../terminal/output/read-secret.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago, localTime, printable } from '../../terminal/output/text.js';

interface Selection {
  readonly user?: string;
  readonly all?: boolean;
  readonly others?: boolean;
}

function sessionTable(sessions: readonly SessionView[]): string {
  return formatTable(sessions, [
    { heading: 'ID', cell: (s) => s.id },
    { heading: 'USER', cell: (s) => printable(s.user) },
    { heading: 'KIND', cell: (s) => s.kind },
    { heading: 'CLIENT', cell: (s) => printable(s.client) || '-' },
    { heading: 'ADDRESS', cell: (s) => printable(s.address) || '-' },
    { heading: 'LOGGED IN', cell: (s) => localTime(s.createdAt) },
    { heading: 'LAST USED', cell: (s) => (s.isCurrent ? 'this session' : ago(s.usedAt)) },
  ]);
}

async function list(context: CommandContext, { user, all }: Selection): Promise<void> {
  const { sessions } = await context.withClient((client) => {
    if (user !== undefined) return client.call('user.sessions', { name: user });
    return client.call(all ? 'user.sessions' : 'account.get', {});
  });
  context.show(sessions, sessionTable);
}

async function endOwn(client: ControllerClient, id: string | undefined): Promise<{ ended: number }> {
  const { user } = await client.call('account.get', {});
  const proof = user.provider === null ? { password: await readPassword(user.name) } : {};
  return client.call('account.end-sessions', { ...(id === undefined ? { others: true } : { id }), ...proof });
}

async function end(
  context: CommandContext,
  id: string | undefined,
  { user, all, others }: Selection,
): Promise<void> {
  if ([id, user, all, others].filter((given) => given !== undefined).length !== 1)
    throw new ShoalError(
      'sessions-not-selected',
      'Give exactly one of: a session ID, --others, --user, --all',
    );
  const answer = await context.withClient((client) => {
    if (user !== undefined) return client.call('user.end-sessions', { name: user });
    return all ? client.call('user.end-sessions', { all }) : endOwn(client, id);
  });
  context.show(answer, ({ ended }) => `ended ${ended} ${ended === 1 ? 'session' : 'sessions'}\n`);
}

/** `shoal session ls|end`. */
export function addSessionCommands(program: Command): void {
  const session = program
    .command('session')
    .description('List and end logins in browsers and on the command line');
  session
    .command('ls')
    .description('List your sessions')
    .option('--user <name>', 'List the sessions of this user (admins only)')
    .addOption(new Option('--all', 'List the sessions of all users (admins only)').conflicts('user'))
    .action(action(list));
  session
    .command('end')
    .argument('[id]', 'The id of the session, from "shoal session ls"')
    .description('End one of your sessions; asks for your password')
    .option('--others', 'End all your sessions except this one')
    .option('--user <name>', 'End the sessions of this user (admins only)')
    .option('--all', 'End the sessions of all users, except this session (admins only)')
    .action(action(end));
}
