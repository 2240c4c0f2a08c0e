import { domainToASCII } from 'node:url';
import { ShoalError } from '@shoal/common';
import { type Command, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { collect, positiveIntegerOf, waitingTime } from '../../terminal/output/arguments.js';
import { certificateSummary, certificateTable, certificateText } from '../../terminal/output/certificate.js';
import {
  type AcmeFlags,
  addAcmeOptions,
  checkAcmeFlags,
  followOrder,
  orderCertificate,
} from './certificate-acme.js';
import { importCertificate } from './certificate-import.js';
import { addRenewCaCommand } from './certificate-renew-ca.js';
import { findService, useCertificate } from './certificate-use.js';
import { waitForNodes } from './certificate-wait.js';
import { placesOf } from './place-certificate.js';

interface WaitFlags {
  readonly wait: boolean;
  /** In ms. */
  readonly timeout: number;
}

interface AddFlags extends WaitFlags, AcmeFlags {
  readonly host?: readonly string[];
  readonly passwordFile?: string;
  readonly cluster?: boolean;
  readonly days?: number;
  readonly useIn?: string;
}

/** The controller may take 45 s to read the files. */
const callTimeoutMs = 60_000;

function checkSource(files: readonly string[], flags: AddFlags): void {
  const sources = [files.length > 0, flags.cluster, flags.acme].filter(Boolean).length;
  if (sources !== 1) {
    throw new ShoalError(
      sources === 0 ? 'argument-missing' : 'argument-invalid',
      'Give either files, --acme or --cluster',
      {
        hint: 'For example: shoal certificate add shop fullchain.pem privkey.pem',
      },
    );
  }
  if (flags.days !== undefined && !flags.cluster)
    throw new ShoalError('argument-invalid', '--days needs --cluster');
}

async function add(context: CommandContext, name: string, files: string[], flags: AddFlags): Promise<void> {
  checkSource(files, flags);
  checkAcmeFlags(flags);
  const { days, passwordFile, useIn: service } = flags;
  // Only international names: the conversion would also change IP addresses with leading zeros.
  const hosts = (flags.host ?? []).map((host) => (/[^ -~]/.test(host) && domainToASCII(host)) || host);
  const run = async (client: ControllerClient): Promise<void> => {
    if (service !== undefined) placesOf(await findService(client, service));
    if (flags.cluster) await client.call('certificate.issue', { name, hosts, ...(days && { days }) });
    else if (flags.acme) await orderCertificate(context, client, name, flags);
    else await importCertificate(client, { name, files, hosts, passwordFile });
    if (service !== undefined) await useCertificate(context, client, { name, service, detach: !flags.wait });
    await report(context, client, name, flags);
  };
  await context.withClient(run, { timeoutMs: callTimeoutMs });
}

async function renew(
  context: CommandContext,
  name: string,
  flags: WaitFlags & { previous?: boolean },
): Promise<void> {
  await context.withClient(async (client) => {
    const previous = flags.previous === true;
    const { source } = await client.call('certificate.renew', { name, previous });
    if (source === 'acme' && !previous) await followOrder(context, client, name);
    await report(context, client, name, flags);
  });
}

async function report(
  context: CommandContext,
  client: ControllerClient,
  name: string,
  flags: WaitFlags,
): Promise<void> {
  const view = flags.wait
    ? await waitForNodes(context, client, name, flags.timeout)
    : await client.call('certificate.get', { name });
  context.show(view, () => certificateSummary(view, Date.now()));
  if (view.warning !== undefined) context.note(`warning: ${view.warning}\n`);
  if (view.usedBy.length > 0) return;
  context.progress(() => `No service uses it yet. In a spec, refer to it as { certificate: ${name} }\n`);
}

function addWaitOptions(command: Command): Command {
  return command
    .option('--no-wait', "Don't wait until the nodes use it")
    .addOption(
      new Option('--timeout <time>', 'Wait this long for the nodes')
        .argParser(waitingTime)
        .default(120_000, '2m'),
    );
}

function addChangeCommands(certificate: Command): void {
  const adding = certificate
    .command('add')
    .argument(
      '<name>',
      'The name that specs use in { certificate: NAME }. If the name exists, you add a new version',
    )
    .argument(
      '[files...]',
      'Files with the certificate, its chain and its key, in any order: PEM, DER, PKCS#12 or PKCS#7; - reads standard input',
    )
    .summary('Add a certificate, or a new version of one')
    .description(
      'Add a certificate, or a new version of one. Import it from files, order it with --acme, or let the cluster issue it with --cluster. The command waits until the nodes that use the certificate have loaded it, and exits with 7 if a node refuses it.',
    )
    .option(
      '--host <names>',
      'Host names that it must be valid for (repeat, or separate with commas)',
      collect,
    )
    .option(
      '--password-file <file>',
      'Read the password of encrypted files from this file (-: standard input)',
    )
    .option('--cluster', "Let the cluster's CA issue the certificate; each node that uses it gets its own")
    .option(
      '--days <days>',
      "With --cluster: the lifetime of each node's certificate (default: 400)",
      positiveIntegerOf('--days'),
    )
    .option(
      '--use-in <service>',
      'Also change the spec, so that this service uses the certificate for all virtual hosts that it covers',
    )
    .action(action(add));
  addAcmeOptions(addWaitOptions(adding));
  const renewing = certificate
    .command('renew')
    .argument('<name>', 'The name of the certificate, from "shoal certificate ls"')
    .description(
      'Renew a certificate from ACME or the cluster\'s CA now. To renew an imported certificate, run "shoal certificate add" with the new files.',
    )
    .option(
      '--previous',
      "Don't renew, but return to the previous version; this also works for imported certificates",
    )
    .action(action(renew));
  addWaitOptions(renewing);
  certificate
    .command('rm')
    .argument('<name>', 'The name of the certificate, from "shoal certificate ls"')
    .description('Remove a certificate and its key; fails while a service uses it')
    .option('--force', "Remove it even if it is in use; nodes that have it keep working, others can't get it")
    .action(
      action(async (context, name: string, flags: { force?: boolean }) => {
        const input = { name, force: flags.force === true };
        const removed = await context.withClient((client) => client.call('certificate.remove', input));
        context.show(removed, () => `removed ${name}\n`);
      }),
    );
}

/** `shoal certificate ls|show|ca|add|renew|rm`. */
export function addCertificateCommands(program: Command): void {
  const certificate = program
    .command('certificate')
    .description('Manage the TLS certificates that specs refer to as { certificate: NAME }');
  certificate
    .command('ls')
    .description('List certificates with their host names, expiry, and the services that use them')
    .action(
      action(async (context) => {
        const { certificates } = await context.withClient((client) => client.call('certificate.list', {}));
        context.show(certificates, (all) => certificateTable(all, context.paint, Date.now()));
      }),
    );
  certificate
    .command('show')
    .argument('<name>', 'The name of the certificate, from "shoal certificate ls"')
    .description('Show a certificate: host names, chain, renewal, and its state on each node')
    .action(
      action(async (context, name: string) => {
        const view = await context.withClient((client) => client.call('certificate.get', { name }));
        context.show(view, () => certificateText(view, context.paint, Date.now()));
      }),
    );
  certificate
    .command('ca')
    .description(
      'Print the CA certificate that clients must trust if a service uses a certificate that the cluster issued',
    )
    .action(
      action(async (context) => {
        const ca = await context.withClient((client) => client.call('certificate.ca', {}));
        context.show(ca, ({ pem }) => pem);
      }),
    );
  addChangeCommands(certificate);
  addRenewCaCommand(certificate);
}
