import { utcTime } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';

async function renew(context: CommandContext, { yes }: { readonly yes?: boolean }): Promise<void> {
  if (!yes) await confirm('Renew the CAs? Databases and other services will restart, one node at a time.');
  const answer = await context.withClient((client) => client.call('certificate.renew-ca', {}));
  context.show(answer, ({ expiresAt }) => `The CAs are now valid until ${utcTime(expiresAt)}\n`);
  context.progress(
    () =>
      'Create a new backup now. Clients outside the cluster need the new certificates before their copies expire:\n' +
      '  shoal certificate ca\n  shoal controller ca\n',
  );
}

/** `shoal certificate renew-ca`. */
export function addRenewCaCommand(certificate: Command): void {
  certificate
    .command('renew-ca')
    .description(
      "Renew both of the cluster's certificate authorities until ten years from now. One secures Shoal's own connections, and the other issues certificates to services.",
    )
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(renew));
}
