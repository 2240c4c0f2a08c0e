import { existsSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { readTextFile, ShoalError } from '@shoal/common';

/**
 * An operator's credentials for a controller. On its first start, the controller writes them to
 * `admin-credentials.json` (mode 0600).
 */
export interface Credentials {
  /** host:port of the controller's gRPC. */
  readonly server: string;
  /** Addresses to try if `server` doesn't answer. */
  readonly otherServers?: readonly string[];
  /** The addresses of each other controller of the cluster. Absent if there is only one. */
  readonly otherControllers?: readonly (readonly string[])[];
  /** The controller's host name, and its address for commands on that host. */
  readonly local?: { readonly host: string; readonly server: string };
  readonly clusterId: string;
  readonly caPem: string;
  readonly certificatePem: string;
  readonly keyPem: string;
}

/** Credentials, and the file that they were read from. */
export interface FoundCredentials extends Credentials {
  readonly file: string;
}

/** The credentials of a controller that was installed from its package. */
export const installedCredentialsFile = '/var/lib/shoal/controller/admin-credentials.json';

/** Data directory of `shoal demo`, relative to the working directory. */
export const demoDirectory = '.shoal-demo';

/** The user's own directory for credentials. */
export function configDirectory(env: NodeJS.ProcessEnv): string {
  return join(env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'shoal');
}

/** The credentials of a demo in this directory. */
export function demoCredentialsFile(cwd: string): string {
  return join(cwd, demoDirectory, 'controller', 'admin-credentials.json');
}

/**
 * Files that are searched for credentials, in this order, unless `--credentials` or SHOAL_CREDENTIALS is set.
 */
function defaultCredentialFiles(env: NodeJS.ProcessEnv, cwd: string): string[] {
  return [demoCredentialsFile(cwd), join(configDirectory(env), 'credentials.json'), installedCredentialsFile];
}

const fields = ['server', 'clusterId', 'caPem', 'certificatePem', 'keyPem'] as const;

/**
 * Parses a file with credentials. `more`: further texts that it must contain.
 * @throws ShoalError `invalid_input`
 */
export function parseCredentials(text: string, file: string, more: readonly string[] = []): Credentials {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    // The parser's message could quote the key.
    throw new ShoalError('credentials-invalid', `${file} is not valid JSON`);
  }
  const record = value as Record<string, unknown> | null;
  for (const field of [...fields, ...more]) {
    if (typeof record?.[field] !== 'string') {
      throw new ShoalError(
        'credentials-invalid',
        `${file}: "${field}" is missing; this is not a Shoal credentials file`,
      );
    }
  }
  const { otherControllers = [] } = record ?? {};
  const isAddresses = (list: unknown) =>
    Array.isArray(list) && list.every((item) => typeof item === 'string');
  if (!Array.isArray(otherControllers) || !otherControllers.every(isAddresses))
    throw new ShoalError(
      'credentials-invalid',
      `${file}: "otherControllers" must be a list of address lists`,
    );
  return value as Credentials;
}

/** On the controller's own host, the advertised name may lead elsewhere: to a router, or a former controller. */
function preferLocal(credentials: Credentials, file: string): Credentials {
  const { local } = credentials;
  const isOriginal =
    local?.host === hostname() &&
    ['store', 'controller.json'].some((name) => existsSync(join(dirname(file), name)));
  return isOriginal ? { ...credentials, server: local.server, otherServers: [] } : credentials;
}

/** The text of a file with credentials; undefined if it doesn't exist. */
export async function readIfThere(file: string): Promise<string | undefined> {
  try {
    return await readTextFile(file);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    if (code === 'EACCES') {
      throw new ShoalError('credentials-unreadable', `You don't have permission to read ${file}`, {
        hint: 'Run the command as root, or log in as yourself: shoal login URL',
      });
    }
    throw ShoalError.from(error);
  }
}

/**
 * Reads the credentials from `explicit` (the flag), SHOAL_CREDENTIALS, or the first existing file of
 * `defaultCredentialFiles`.
 *
 * @throws ShoalError `not_found` if there are none, `permission_denied` if they can't be read,
 * `invalid_input` if the file has other content
 */
export async function findCredentials(
  explicit: string | undefined,
  env: NodeJS.ProcessEnv = process.env,
  cwd: string = process.cwd(),
): Promise<FoundCredentials> {
  const named = explicit ?? env['SHOAL_CREDENTIALS'];
  const candidates = named === undefined ? defaultCredentialFiles(env, cwd) : [named];
  for (const file of candidates) {
    const text = await readIfThere(file);
    if (text !== undefined) return { ...preferLocal(parseCredentials(text, file), file), file };
  }
  throw new ShoalError('credentials-not-found', `No credentials found (looked at ${candidates.join(', ')})`, {
    hint: "Log in with the console's address: shoal login URL\nOn the controller's host, start it and wait a few seconds: systemctl start shoal-controller\nPrograms set SHOAL_TOKEN and SHOAL_SERVER, or name a file with --credentials. On a node, `shoal status --local` works without credentials.",
  });
}
