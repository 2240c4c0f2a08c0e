import { rm } from 'node:fs/promises';
import {
  createSigningKey,
  noPackageKeyWarning,
  packageKeyId,
  packageKeysFile,
  publicPackageKey,
  readPackageKeys,
  ShoalError,
  writePackageKeys,
} from '@shoal/common';
import type { Command } from 'commander';
import { readKeyText, writeNewFile } from '../../tasks/license/files.js';
import { signPackages } from '../../tasks/upgrade/sign-packages.js';
import { action, type CommandContext } from '../../terminal/context.js';

interface ListFlags {
  readonly list: string;
}

const note = `
Agents receive the controller's trusted keys with their next upgrade, and keep them. To replace a key, sign one
release with both the old and the new key.`;

async function create(context: CommandContext, file: string): Promise<void> {
  const { privateKeyPem, publicKeyPem } = createSigningKey();
  const publicFile = `${file}.pub`;
  const flag = 'shoal upgrade key create';
  await writeNewFile(file, privateKeyPem, 0o600, flag);
  await writeNewFile(publicFile, publicKeyPem, 0o644, flag).catch(async (thrown: unknown) => {
    await rm(file);
    throw thrown;
  });
  context.show({ id: packageKeyId(publicKeyPem), file, publicFile }, ({ id }) => `${id}\n`);
  context.progress(
    () =>
      `Keep ${file} secret, and away from the cluster. On the controller's host: sudo shoal upgrade key trust ${publicFile}\n`,
  );
}

function showKeys(context: CommandContext, keys: readonly string[]): void {
  const views = [...new Set(keys)].map((publicKey) => ({ id: packageKeyId(publicKey), publicKey }));
  context.show(views, () => views.map(({ id }) => `${id}\n`).join(''));
  context.progress(
    () =>
      `${keys.length === 0 ? noPackageKeyWarning : 'This host only upgrades to packages that one of these keys has signed.'}\n`,
  );
}

async function trust(context: CommandContext, file: string, { list }: ListFlags): Promise<void> {
  const key = publicPackageKey((await readKeyText(file)).trim());
  if (key === undefined) {
    throw new ShoalError('argument-invalid', `${file} isn't an Ed25519 key in PEM`, {
      hint: 'Name the .pub file from "shoal upgrade key create".',
    });
  }
  const keys = [...(await readPackageKeys(list)), key];
  await writePackageKeys(list, keys);
  showKeys(context, keys);
}

async function remove(context: CommandContext, id: string, { list }: ListFlags): Promise<void> {
  const before = await readPackageKeys(list);
  const keys = before.filter((key) => packageKeyId(key) !== id);
  if (keys.length === before.length) {
    throw new ShoalError('argument-invalid', `This host doesn't trust a key ${id}`, {
      hint: 'List the keys: shoal upgrade key ls',
    });
  }
  await writePackageKeys(list, keys);
  showKeys(context, keys);
}

/** `shoal upgrade sign` and `shoal upgrade key`. They work on this host, without a controller. */
export function addUpgradeKeyCommands(upgrade: Command): void {
  upgrade
    .command('sign')
    .description('Sign packages; writes a .sig file next to each')
    .argument('<file...>', 'The .deb files')
    .requiredOption(
      '--key <file>',
      'A private key; repeat it to sign with several',
      (one, all: string[] = []) => [...all, one],
    )
    .addHelpText('after', note)
    .action(
      action(async (context, files: string[], flags: { readonly key: string[] }) => {
        context.show(await signPackages(files, flags.key), (paths) => `${paths.join('\n')}\n`);
      }),
    );
  const key = upgrade
    .command('key')
    .description('Manage the keys that sign packages')
    .addHelpText('after', note);
  const onList = (name: string, description: string): Command =>
    key
      .command(name)
      .description(description)
      .option('--list <file>', 'The list of trusted keys', packageKeysFile);
  key
    .command('create')
    .argument('<file>', 'The file to write the private key to')
    .description('Create a private key, and its public key in FILE.pub')
    .action(action(create));
  onList('trust', 'Trust a public key on this host, and refuse untrusted packages; needs root')
    .argument('<file>', 'The file with the public key')
    .action(action(trust));
  onList('ls', 'List the keys that this host trusts').action(
    action(async (context, { list }: ListFlags) => showKeys(context, await readPackageKeys(list))),
  );
  onList('rm', 'Stop trusting a key on this host; needs root')
    .argument('<id>', 'The id of the key, from "shoal upgrade key ls"')
    .action(action(remove));
}
