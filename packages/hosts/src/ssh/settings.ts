import { mkdtemp, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

/** Where ssh finds its keys and configuration. Default: the user's own. */
export interface SshSettings {
  /** Uses only this key and these `known_hosts` lines: no agent, and no file of the user or the system. */
  readonly isolated?: { readonly privateKey: string; readonly knownHosts: string };
  /** Replaces the user's and the system's `ssh_config`, like `ssh -F`. */
  readonly configFile?: string | undefined;
  /** A private key's file, like `ssh -i`. */
  readonly identityFile?: string | undefined;
}

/** These override the user's settings. They are in a file, because only that is passed on to jump hosts. */
const required = [
  'StrictHostKeyChecking yes',
  'NoHostAuthenticationForLocalhost no',
  'UpdateHostKeys no',
  'CheckHostIP no',
  'FingerprintHash sha256',
  'LogLevel INFO',
  'ForwardAgent no',
  'ForwardX11 no',
  'ClearAllForwardings yes',
  'PermitLocalCommand no',
  'RemoteCommand none',
  'RequestTTY no',
];

/** The user's settings override these. A silent host counts as lost after about half a minute. */
const defaults = ['ConnectTimeout 20', 'ServerAliveInterval 10', 'ServerAliveCountMax 3'];

/** Creates a private directory for control sockets, with the files `config` and `known_hosts`. */
export async function createDirectory(settings: SshSettings): Promise<string> {
  // A socket's path is limited to about 100 bytes, and ssh passes the configuration's path to a shell unquoted.
  const parent = /^\/[\w./-]{1,50}$/.test(tmpdir()) ? tmpdir() : '/tmp';
  const directory = await mkdtemp(join(parent, 'shoal-ssh-'));
  const write = (name: string, text: string) =>
    writeFile(join(directory, name), `${text.trim()}\n`, { mode: 0o600 });
  const { isolated } = settings;
  const own = isolated === undefined ? userLines(settings) : isolatedLines(directory);
  await write('config', [...required, ...own, ...defaults].join('\n'));
  await write('known_hosts', isolated?.knownHosts ?? '');
  if (isolated !== undefined) await write('key', isolated.privateKey);
  return directory;
}

function userLines({ configFile, identityFile }: SshSettings): string[] {
  const files =
    configFile === undefined ? [join(homedir(), '.ssh/config'), '/etc/ssh/ssh_config'] : [configFile];
  return [
    ...(identityFile === undefined ? [] : [`IdentityFile ${quotePath(identityFile)}`]),
    ...files.map((file) => `Include ${quotePath(file)}`),
  ];
}

function isolatedLines(directory: string): string[] {
  return [
    `IdentityFile ${directory}/key`,
    'IdentitiesOnly yes',
    'IdentityAgent none',
    'PreferredAuthentications publickey',
    'UserKnownHostsFile /dev/null',
    'GlobalKnownHostsFile /dev/null',
  ];
}

/** A path as a value in `ssh_config`. */
export function quotePath(path: string): string {
  return JSON.stringify(resolve(path));
}

/** The user's `known_hosts` files, from the output of `ssh -G`. That doesn't quote spaces. */
export function knownHostsFiles(resolved: string): string[] {
  const [, value = 'none'] = /^userknownhostsfile (.+)$/m.exec(resolved) ?? [];
  return value === 'none' ? [] : value.split(/ (?=[~/])/).map((file) => file.replace(/^~(?=\/)/, homedir()));
}
