import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { decodeText, readStandardInputBytes, ShoalError } from '@shoal/common';
import type { Target } from '@shoal/hosts/ssh';
import type { Command } from 'commander';
import type { CommandContext } from '../../terminal/context.js';
import { warningText } from '../../terminal/output/text.js';

/** The flags that name hosts and say how to reach them. */
export interface HostOptions {
  readonly ssh?: string;
  readonly user?: string;
  readonly port?: string;
  readonly file?: string;
  readonly group?: string;
  readonly sshConfig?: string;
  readonly identity?: string;
  readonly fingerprint?: readonly string[];
  readonly sudoPasswordFile?: string;
}

/** Adds the argument `[names...]` and the flags of `HostOptions`. */
export function withHostOptions(command: Command): Command {
  return command
    .argument(
      '[names...]',
      'Host names, aliases from ssh_config, or USER@HOST. With --file, only these hosts of the file are used',
    )
    .option('--ssh <destination>', 'Reach the host at [USER@]HOST[:PORT] (default: its name)')
    .option('--user <name>', "The SSH user for hosts that don't specify one")
    .option('--port <number>', "The SSH port for hosts that don't specify one")
    .option(
      '--file <file>',
      'Read hosts from CSV, an Ansible inventory, or one per line; - is standard input',
    )
    .option('--group <name>', 'Use only the hosts in this group of the Ansible inventory')
    .option('--ssh-config <file>', 'Use this file instead of ~/.ssh/config')
    .option('--identity <file>', 'Log in with this private key')
    .option(
      '--fingerprint <sha256>',
      'Trust an unknown host key with this fingerprint (repeatable)',
      (value, earlier: string[] = []) => [...earlier, value],
    )
    .option('--sudo-password-file <file>', "Read sudo's password from this file instead of asking");
}

/**
 * The hosts that a command's arguments name: at least one.
 * @throws ShoalError `invalid_input`, or `file-not-found`
 */
export async function targetsOf(
  context: CommandContext,
  names: readonly string[],
  options: HostOptions,
): Promise<Target[]> {
  const { ssh, file, user, port } = options;
  if (ssh !== undefined && (names.length > 1 || file !== undefined))
    throw new ShoalError('argument-invalid', '--ssh is for one host', {
      hint: 'For several, use --user and --port, or columns in the list.',
    });
  if (file !== undefined) return selected(await readList(context, file, options), names);
  if (options.group !== undefined)
    throw new ShoalError('argument-missing', '--group needs an inventory: add --file');
  const { parseTarget } = await import('@shoal/hosts/ssh');
  if (ssh !== undefined) return [parseTarget({ name: names[0], ssh, user, port })];
  if (names.length === 0)
    throw new ShoalError('argument-missing', 'No host is given', {
      hint: 'Name one, as in web-4 --ssh ops@web-4, or use --file hosts.csv.',
    });
  const targets = names.map((name) => parseTarget({ ssh: name, user, port }));
  const twice = targets.find((target) => targets.find(({ name }) => name === target.name) !== target);
  if (twice !== undefined) throw new ShoalError('argument-invalid', `${twice.name} is given twice`);
  return targets;
}

function selected(targets: Target[], names: readonly string[]): Target[] {
  const missing = names.find((name) => !targets.some((target) => target.name === name));
  if (missing !== undefined) throw new ShoalError('argument-invalid', `The list has no host "${missing}"`);
  return names.length === 0 ? targets : targets.filter(({ name }) => names.includes(name));
}

async function readList(
  context: CommandContext,
  file: string,
  { group, user, port }: HostOptions,
): Promise<Target[]> {
  const { longestList, parseHostList } = await import('@shoal/hosts/lists');
  const source = file === '-' ? 'standard input' : file;
  const bytes = await (file === '-' ? readStandardInputBytes(longestList) : readStart(file, longestList));
  if (bytes.length > longestList)
    throw new ShoalError('file-too-large', `${source} is larger than a list of hosts can be: 1 MB`);
  const onWarning = (text: string): void => context.note(warningText(text, context.paint));
  return parseHostList(decodeText(bytes, source), { source, group, defaults: { user, port }, onWarning });
}

/** Reads up to one byte more than `most`. Throws `file-not-found` or `file-unreadable`. */
export function readStart(file: string, most: number): Promise<Buffer> {
  return buffer(createReadStream(file, { end: most })).catch(({ code }: NodeJS.ErrnoException) => {
    if (code === 'ENOENT') throw new ShoalError('file-not-found', `${file} doesn't exist`);
    throw new ShoalError(
      'file-unreadable',
      `${file} can't be read: ${code === 'EISDIR' ? 'it is a directory' : code}`,
    );
  });
}
