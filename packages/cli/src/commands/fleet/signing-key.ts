import { fixedCertificatesText } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { waitingTime } from '../../terminal/output/arguments.js';
import { confirm } from '../../terminal/output/confirm.js';
import { currentKid, keySetTable, keySetText, nextStepText } from '../../terminal/output/signing-key.js';
import { followRotation } from './follow-signing-key.js';

interface RotateFlags {
  readonly now?: boolean;
  readonly yes?: boolean;
  readonly wait: boolean;
  /** In ms. */
  readonly timeout?: number;
}

async function rotate(context: CommandContext, name: string, flags: RotateFlags): Promise<void> {
  const now = flags.now === true;
  await context.withClient(async (client) => {
    if (now) {
      await client.call('key.get', { name });
      context.note(
        `All tokens signed with the keys of ${name} will be refused. So will new ones, until validators fetch the keys again.`,
      );
      if (flags.yes !== true) await confirm('Replace all keys now?');
    }
    const begun = await client.call('key.rotate', { name, now });
    if (begun.fixedCertificates) context.note(`${fixedCertificatesText(begun.fixedCertificates)}.`);
    const view = flags.wait ? await followRotation(context, client, begun, flags.timeout) : begun;
    context.show(
      view,
      () => `signing key ${name}: ${currentKid(view)} signs\nnext step: ${nextStepText(view)}\n`,
    );
  });
}

/** `shoal key ls|show|rotate|rm`. */
export function addSigningKeyCommands(program: Command): void {
  const key = program
    .command('key')
    .description('Show and rotate the keys that sign tokens, which specs refer to as { signingKey: NAME }');
  key
    .command('ls')
    .description('List the signing keys, their schedules, and the services that use them')
    .action(
      action(async (context) => {
        const { sets } = await context.withClient((client) => client.call('key.list', {}));
        context.show(sets, (all) => keySetTable(all, context.paint));
      }),
    );
  key
    .command('show')
    .argument('<name>', 'The name of the key, as under signingKeys in the spec')
    .description(
      'Show the current and past keys, which keys each node has confirmed, and when the next step of a rotation is due',
    )
    .option('--jwks', 'Print only the public keys, as a JWK Set')
    .option('--old-jwks', 'Print only the public keys that were removed, except revoked ones')
    .action(
      action(async (context, name: string, flags: { jwks?: boolean; oldJwks?: boolean }) => {
        const view = await context.withClient((client) => client.call('key.get', { name }));
        const jwks = flags.oldJwks ? view.oldJwks : view.jwks;
        if (flags.jwks || flags.oldJwks) context.show(JSON.parse(jwks) as unknown, () => `${jwks}\n`);
        else context.show(view, () => keySetText(view, context.paint));
      }),
    );
  key
    .command('rotate')
    .argument('<name>', 'The name of the key, as under signingKeys in the spec')
    .summary('Replace a signing key')
    .description(
      'Replace a signing key, and wait until all nodes sign with the new one. The new key is published first, and is only used after the cacheTime in the spec, so that validators can fetch it. The rotation continues if you stop this command. Exits with 7 if a service refuses the key.',
    )
    .option('--now', 'For a leaked key: replace all keys at once. Valid tokens will be refused')
    .option('-y, --yes', "With --now: don't ask for confirmation")
    .option('--no-wait', 'Start the rotation and return')
    .option(
      '--timeout <time>',
      'Stop waiting after this time (default: after 10m without progress); the rotation continues',
      waitingTime,
    )
    .action(action(rotate));
  key
    .command('rm')
    .argument('<name>', 'The name of the key, as under signingKeys in the spec')
    .description('Remove a signing key with its history; fails while the spec declares it or a node uses it')
    .action(
      action(async (context, name: string) => {
        const removed = await context.withClient((client) => client.call('key.remove', { name }));
        context.show(removed, () => `removed ${name}\n`);
      }),
    );
}
