import type { Command } from 'commander';
import { Contexts } from '../../client/contexts.js';
import { findSource } from '../../client/find-target.js';
import { endSession } from '../../tasks/login/log-out.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { left } from '../../terminal/output/text.js';

/** Warns if commands won't use the current context, because other credentials take precedence. */
export async function warnIfOverridden(output: CommandContext, current: string): Promise<void> {
  const source = await findSource({});
  if ('context' in source && source.context === current) return;
  const variable = 'token' in source ? 'SHOAL_TOKEN' : 'SHOAL_CONTEXT';
  const other = 'file' in source ? source.file : variable;
  output.note(`warning: ${other} takes precedence here. To use your login, add --context ${current}`);
}

function loginText(expiresAt: number | null): string {
  if (expiresAt === null) return 'logged out';
  return expiresAt > Date.now() ? `expires in ${left(expiresAt)}` : 'expired';
}

async function list(output: CommandContext): Promise<void> {
  const contexts = new Contexts();
  const current = await contexts.current();
  const all = await contexts.list(({ message, hint }) => output.note(`warning: ${message}\n${hint}`));
  const rows = all.map(({ name, url, server, user, expiresAt, keyPem }) => ({
    name,
    current: name === current,
    url,
    server,
    user,
    expiresAt: keyPem === '' ? null : expiresAt,
  }));
  output.show(rows, () =>
    rows.length === 0
      ? 'No contexts yet. To add one: shoal login URL\n'
      : formatTable(rows, [
          { heading: 'CURRENT', cell: (row) => (row.current ? '*' : '') },
          { heading: 'NAME', cell: (row) => row.name },
          { heading: 'CONSOLE', cell: (row) => row.url },
          { heading: 'USER', cell: (row) => row.user },
          { heading: 'LOGIN', cell: (row) => loginText(row.expiresAt) },
        ]),
  );
  if (current !== undefined) await warnIfOverridden(output, current);
}

async function use(output: CommandContext, name: string): Promise<void> {
  const contexts = new Contexts();
  const { url } = await contexts.get(name);
  await contexts.use(name);
  output.show({ context: name }, () => `The current context is ${name} (${url}).\n`);
  await warnIfOverridden(output, name);
}

async function remove(output: CommandContext, name: string): Promise<void> {
  const contexts = new Contexts();
  // A context whose file is damaged or gone can be removed too. Any other name is an error.
  if (![await contexts.current(), ...(await contexts.names())].includes(name)) await contexts.get(name);
  const warning = await endSession(name);
  await contexts.remove(name);
  if (warning !== undefined) output.note(warning);
  output.show({ context: name, ended: warning === undefined }, () => `Removed the context ${name}.\n`);
}

/** `shoal context ls|use|rm`. */
export function addContextCommands(program: Command): void {
  const context = program
    .command('context')
    .description(
      'Switch between the clusters that you have logged in to. Each "shoal login" is saved under a name, as a context.',
    );
  context.command('ls').description('List contexts').action(action(list));
  context
    .command('use')
    .argument('<name>', 'The name of the context, from "shoal context ls"')
    .description('Use this context for all following commands')
    .action(action(use));
  context
    .command('rm')
    .argument('<name>', 'The name of the context, from "shoal context ls"')
    .description('Log out of a context and remove it')
    .action(action(remove));
}
