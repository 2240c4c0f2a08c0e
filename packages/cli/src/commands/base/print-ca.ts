import { controllerServerName } from '@shoal/common';
import type { Command } from 'commander';
import { fingerprintOf } from '../../client/answering-server.js';
import { findTarget } from '../../client/find-target.js';
import { contextOf } from '../../terminal/context.js';

/** `shoal controller ca`. */
export function addPrintCaCommand(controller: Command): void {
  controller
    .command('ca')
    .description("Print the certificate of the CA that clients of the controller's API must trust")
    .addHelpText(
      'after',
      `\nThe controller's TLS name is ${controllerServerName}. For the CA of services, see: shoal certificate ca`,
    )
    .action(async (_flags: unknown, command: Command) => {
      const { caPem } = await findTarget(command.optsWithGlobals());
      const pem = `${caPem.trimEnd()}\n`;
      const view = { pem, fingerprint: fingerprintOf(pem), serverName: controllerServerName };
      contextOf(command).show(view, () => pem);
    });
}
