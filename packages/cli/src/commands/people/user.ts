import {
  type InvitationView,
  loginText,
  type Role,
  rightsText,
  type Scope,
  scopeText,
  type UserView,
} from '@shoal/common';
import { Argument, type Command, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { namesOf } from '../../client/known-names.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago, localTime, printable } from '../../terminal/output/text.js';
import { addResetSecondFactor } from './reset-second-factor.js';
import {
  addRightsOptions,
  addScopeOptions,
  type RightsOptions,
  replaceScopeOption,
  rightsFrom,
  roles,
} from './rights-options.js';

function userTable(users: readonly UserView[]): string {
  return formatTable(users, [
    { heading: 'NAME', cell: (u) => printable(u.name) },
    { heading: 'ROLE', cell: (u) => u.role },
    { heading: 'SCOPE', cell: (u) => printable(scopeText(u.scope)) },
    { heading: 'STATE', cell: (u) => u.state },
    { heading: 'LOGIN', cell: loginText },
    { heading: 'LAST LOGIN', cell: (u) => ago(u.lastLoginAt) },
  ]);
}

function showLink(context: CommandContext, link: InvitationView, outcome: string): void {
  if (!context.json)
    context.note(
      `${outcome}\nSend them this link to set a password. It works once, until ${localTime(link.expiresAt)}.`,
    );
  context.show(link, ({ url }) => `${url}\n`);
}

/** A scope can name what doesn't exist yet, but more often that is a typo. */
async function warnAboutScope(
  context: CommandContext,
  client: ControllerClient,
  scope: Scope = {},
): Promise<void> {
  for (const kind of ['site', 'service'] as const) {
    const names = scope[`${kind}s`] ?? [];
    const known = names.length === 0 ? [] : await namesOf(client, `${kind}s`);
    for (const name of names.filter((name) => name !== '' && !known.includes(name)))
      context.note(
        `warning: the cluster has no ${kind === 'site' ? 'location' : kind} ${printable(name)} yet`,
      );
  }
}

/** Names the API tokens that a change of a user has suspended. */
async function noteSuspended(context: CommandContext, { name }: UserView): Promise<void> {
  // The change is done, and callers who have just given up their own role can't ask.
  const listing = await context
    .withClient((client) => client.call('api-token.list', {}))
    .catch(() => undefined);
  for (const token of listing?.tokens.filter((one) => one.state === 'suspended' && one.issuedBy === name) ??
    [])
    context.note(
      `Their API token ${token.name} is suspended. If it is needed: shoal api-token rotate ${token.name}`,
    );
}

async function list(context: CommandContext): Promise<void> {
  context.show((await context.withClient((client) => client.call('user.list', {}))).users, userTable);
}

async function add(
  context: CommandContext,
  name: string,
  flags: RightsOptions & { ttl: string },
): Promise<void> {
  const rights = rightsFrom(flags);
  const link = await context.withClient(async (client) => {
    await warnAboutScope(context, client, rights.scope);
    return client.call('user.add', { name, ...rights, ttl: flags.ttl });
  });
  showLink(context, link, `Added ${link.user.name} as ${rightsText(link.user)}.`);
}

async function setRole(
  context: CommandContext,
  name: string,
  role: Role,
  flags: Omit<RightsOptions, 'role'>,
): Promise<void> {
  const rights = rightsFrom({ ...flags, role });
  const user = await context.withClient(async (client) => {
    await warnAboutScope(context, client, rights.scope);
    return client.call('user.set-role', {
      name,
      ...rights,
      ...((flags.replaceScope || rights.scope) && { replaceScope: flags.replaceScope === true }),
    });
  });
  context.show(user, () => `${user.name} is now ${user.role} (${scopeText(user.scope)})\n`);
  await noteSuspended(context, user);
}

async function resetPassword(context: CommandContext, name: string, { ttl }: { ttl: string }): Promise<void> {
  const link = await context.withClient((client) => client.call('user.reset-password', { name, ttl }));
  const old =
    link.user.state === 'active'
      ? 'As the last admin, they keep the old password until the link is used.'
      : 'The old password no longer works.';
  showLink(context, link, `Ended all sessions of ${link.user.name}. ${old}`);
}

async function disable(context: CommandContext, name: string): Promise<void> {
  const user = await context.withClient((client) => client.call('user.disable', { name }));
  context.show(user, () => `disabled ${user.name} and ended their sessions\n`);
  await noteSuspended(context, user);
}

async function enable(context: CommandContext, name: string): Promise<void> {
  const user = await context.withClient((client) => client.call('user.enable', { name }));
  context.show(user, () => `enabled ${user.name}\n`);
  await noteSuspended(context, user);
  if (user.state === 'link-expired')
    context.note('They have no password. To create a link: shoal user reset-password NAME');
}

async function remove(context: CommandContext, name: string, { yes }: { yes?: boolean }): Promise<void> {
  if (!yes) await confirm(`Remove the user ${name}, end their sessions, and suspend their API tokens?`);
  const user = await context.withClient((client) => client.call('user.remove', { name }));
  context.show(user, () => `removed ${user.name}\n`);
  await noteSuspended(context, user);
  if (user.provider !== null)
    context.note('They can log in again as long as the single sign-on provider gives them a role.');
}

/** `shoal user ls|add|set-role|reset-password|reset-second-factor|disable|enable|rm`. */
export function addUserCommands(program: Command): void {
  const ttl = new Option('--ttl <duration>', 'How long the link is valid (1m to 7d)').default('24h');
  const user = program.command('user').description('Manage the people who can log in');
  user.command('ls').description('List users').action(action(list));
  addRightsOptions(user.command('add').argument('<name>', "The user's name"))
    .description('Add a user and print a one-time invitation link')
    .addOption(ttl)
    .action(action(add));
  addScopeOptions(user.command('set-role').argument('<name>', "The user's name"))
    .addArgument(new Argument('<role>', 'The new role').choices(roles))
    .addOption(replaceScopeOption())
    .description("Change a user's role, or limit it to some locations or services")
    .action(action(setRole));
  user
    .command('reset-password')
    .argument('<name>', "The user's name")
    .description("End a user's sessions and print a one-time link to set a new password")
    .addOption(ttl)
    .action(action(resetPassword));
  addResetSecondFactor(user);
  user
    .command('disable')
    .argument('<name>', "The user's name")
    .description('Block a user and end their sessions')
    .action(action(disable));
  user
    .command('enable')
    .argument('<name>', "The user's name")
    .description('Let a disabled user log in again')
    .action(action(enable));
  user
    .command('rm')
    .argument('<name>', "The user's name")
    .description('Remove a user; history and audit log keep the name')
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(remove));
}
