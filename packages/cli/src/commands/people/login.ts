import { rightsText, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { fingerprintOf } from '../../client/answering-server.js';
import { withConnection } from '../../client/client.js';
import { Contexts } from '../../client/contexts.js';
import { type CredentialFlags, findTarget } from '../../client/find-target.js';
import type { LoginOptions } from '../../tasks/login/log-in.js';
import { endSession } from '../../tasks/login/log-out.js';
import { type CommandContext, contextOf } from '../../terminal/context.js';
import { localTime, printable } from '../../terminal/output/text.js';
import { warnIfOverridden } from './contexts.js';

function namedContext({ context, credentials }: CredentialFlags): string | undefined {
  if (credentials !== undefined)
    throw new ShoalError(
      'argument-invalid',
      'Logins are kept in contexts: use --context instead of --credentials',
    );
  return context ?? (process.env['SHOAL_CONTEXT'] || undefined);
}

async function whoami(output: CommandContext, choice: CredentialFlags): Promise<void> {
  const target = await findTarget(choice);
  const { server, context, file } = target;
  const view = {
    ...(await withConnection(target, (client) => client.call('whoami.get', {}))),
    server,
    fingerprint: fingerprintOf(target.caPem),
    credentials: file ?? 'SHOAL_TOKEN',
    context: context?.name ?? null,
    expiresAt: context?.expiresAt ?? null,
  };
  const source =
    context === undefined
      ? { Credentials: view.credentials }
      : { Context: `${context.name} (${context.url})`, Expires: localTime(context.expiresAt) };
  const facts = {
    Name: view.name,
    Role: rightsText(view),
    ...source,
    Controller: server,
    Fingerprint: view.fingerprint,
  };
  const lines = Object.entries(facts).map(([label, text]) => `${label.padEnd(13)}${printable(text)}\n`);
  output.show(view, () => lines.join(''));
}

async function login(output: CommandContext, options: LoginOptions): Promise<void> {
  const { logIn } = await import('../../tasks/login/log-in.js');
  const context = await logIn(output, { ...options, context: namedContext(options) });
  output.progress((paint) => `${paint.good('You are logged in.')}\n`);
  await whoami(output, { context });
  await warnIfOverridden(output, context);
}

async function logout(output: CommandContext, choice: CredentialFlags): Promise<void> {
  const contexts = new Contexts();
  const name = namedContext(choice) ?? (await contexts.current());
  if (name === undefined) {
    output.show({ context: null, ended: false }, () => 'There is no current login.\n');
    return;
  }
  const context = await contexts.get(name);
  const warning = await endSession(name);
  await contexts.save({ ...context, certificatePem: '', keyPem: '' });
  if (warning !== undefined) output.note(warning);
  output.show(
    { context: name, ended: warning === undefined },
    () => `Logged out of ${name} (${context.url}).\n`,
  );
}

/** `shoal login`, `shoal whoami` and `shoal logout`. */
export function addLoginCommands(program: Command): void {
  program
    .command('login')
    .description(
      'Log in to a cluster from this computer. The command shows a code, which you approve in the web console.',
    )
    .argument('[url]', "The console's address (default: that of the current context)")
    .option('--fingerprint <sha256>', "Trust the cluster's CA with this fingerprint; the console shows it")
    .option(
      '--server <host:port>',
      "Use this gRPC address (default: the first of the controller's addresses that answers)",
    )
    .option('--no-browser', "Only print the code, and don't open a browser")
    .addHelpText(
      'after',
      "\nThe login is saved as a context with the cluster's name. Choose another with --context NAME.",
    )
    .action((url: string | undefined, _flags: unknown, command: Command) =>
      login(contextOf(command), { ...command.optsWithGlobals<LoginOptions>(), url }),
    );
  program
    .command('whoami')
    .description('Show your name and rights, and which credentials and controller are used')
    .action((_flags: unknown, command: Command) => whoami(contextOf(command), command.optsWithGlobals()));
  program
    .command('logout')
    .description('End your login on the controller, and delete its key from this computer')
    .action((_flags: unknown, command: Command) => logout(contextOf(command), command.optsWithGlobals()));
}
