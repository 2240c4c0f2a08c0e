import { type OperationInput, ShoalError } from '@shoal/common';
import { type Command, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { readSecret } from '../../terminal/output/read-secret.js';

/** The flags of `certificate add` that an order uses. */
export interface AcmeFlags {
  readonly acme?: boolean;
  readonly host?: readonly string[];
  readonly directory?: string;
  readonly directoryCa?: string;
  readonly email?: string;
  readonly agreeTerms?: boolean;
  readonly keyType?: 'ecdsa' | 'rsa';
  readonly profile?: string;
  readonly dnsProvider?: string;
  readonly eabKeyId?: string;
  readonly eabKeyFile?: string;
  readonly eabSecret?: string;
}

function acmeOptions(): Option[] {
  return [
    new Option('--acme', 'Order it from an ACME CA, and renew it automatically'),
    new Option(
      '--directory <ca>',
      "URL of the CA's directory, or letsencrypt (default), letsencrypt-staging, google, google-staging, zerossl",
    ),
    new Option('--directory-ca <file>', "Trust this root certificate (PEM) for a private CA's directory"),
    new Option('--email <address>', "Contact address for the cluster's account at the CA"),
    new Option('--agree-terms', "Agree to the CA's terms of service without a prompt"),
    new Option('--key-type <type>', 'Type of the key, by default ecdsa').choices(['ecdsa', 'rsa']),
    new Option('--profile <name>', "Order with one of the CA's certificate profiles, such as shortlived"),
    new Option('--dns-provider <name>', 'Use DNS-01 with this provider from controller.yaml, not HTTP-01'),
    new Option('--eab-key-id <id>', 'Key ID for external account binding'),
    new Option('--eab-key-file <file>', 'Read the key for external account binding from this file'),
    new Option('--eab-secret <name>', 'Read the key for external account binding from this Shoal secret'),
  ];
}

/** Adds `--acme` and its flags to `certificate add`. */
export function addAcmeOptions(add: Command): void {
  for (const option of acmeOptions()) add.addOption(option.helpGroup('ACME:'));
}

/** @throws ShoalError `invalid_input` for `--acme` without hosts, or its flags without it */
export function checkAcmeFlags(flags: AcmeFlags): void {
  if (flags.acme === true) {
    if (flags.host === undefined) throw new ShoalError('argument-missing', '--acme needs --host');
    return;
  }
  const stray = acmeOptions().find((option) => option.attributeName() in flags);
  if (stray !== undefined) throw new ShoalError('argument-invalid', `${stray.long} needs --acme`);
}

/** Orders a certificate and waits for it. On a terminal, it asks for agreement to the CA's terms. */
export async function orderCertificate(
  context: CommandContext,
  client: ControllerClient,
  name: string,
  flags: AcmeFlags,
): Promise<void> {
  const input = { name, hosts: flags.host ?? [], ...(await inputOf(flags)) };
  const order = async (agreeTerms: boolean) => {
    await client.call('certificate.order', { ...input, agreeTerms });
    await followOrder(context, client, name);
  };
  try {
    await order(flags.agreeTerms === true);
  } catch (error) {
    if (!ShoalError.is(error) || error.reason !== 'acme-terms-not-agreed' || !process.stdin.isTTY)
      throw error;
    await confirm(`${error.message}\nDo you agree?`);
    await order(true);
  }
}

/** Prints the steps of an order or renewal until it ends. @throws ShoalError if it fails, or on Ctrl-C */
export async function followOrder(
  context: CommandContext,
  client: ControllerClient,
  name: string,
): Promise<void> {
  for await (const { text } of client.watch('certificate.watch-order', { name }, context.interrupted)) {
    context.progress(() => `${text}\n`);
  }
  if (!context.interrupted.aborted) return;
  throw new ShoalError('watch-interrupted', 'Stopped watching; the order continues', {
    hint: `To see the result: shoal certificate show ${name}`,
  });
}

async function inputOf(
  flags: AcmeFlags,
): Promise<Omit<OperationInput<'certificate.order'>, 'name' | 'hosts'>> {
  const { directory, directoryCa, email, keyType, profile, dnsProvider, eabKeyId, eabKeyFile, eabSecret } =
    flags;
  return {
    // An empty value, such as from an unset variable, must not select the default.
    ...(directory !== undefined && { directory }),
    ...(directoryCa !== undefined && { directoryCa: await readSecret('CA', directoryCa) }),
    ...(email !== undefined && { email }),
    ...(keyType !== undefined && { keyType }),
    ...(profile !== undefined && { profile }),
    ...(dnsProvider !== undefined && { dnsProvider }),
    ...(eabKeyId !== undefined && { eabKeyId }),
    ...(eabKeyFile !== undefined && { eabKey: await readSecret('key', eabKeyFile) }),
    ...(eabSecret !== undefined && { eabSecret }),
  };
}
