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

/** Data directory of `shoal demo`, relative to the working directory. */
export const demoDirectory = '.shoal-demo';

/**
 * Files that are searched for credentials, in this order, unless `--credentials` or SHOAL_CREDENTIALS is set.
 */
export function defaultCredentialFiles(env: NodeJS.ProcessEnv, cwd: string): string[] {
  const config = env['XDG_CONFIG_HOME'] ?? join(homedir(), '.config');
  return [
    join(cwd, demoDirectory, 'controller', 'admin-credentials.json'),
    join(config, 'shoal', 'credentials.json'),
    '/var/lib/shoal/controller/admin-credentials.json',
  ];
}

const fields = ['server', 'clusterId', 'caPem', 'certificatePem', 'keyPem'] as const;

function parse(text: string, file: string): Credentials {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new ShoalError('credentials-invalid', `${file} is not valid JSON: ${(error as Error).message}`);
  }
  const record = value as Record<string, unknown> | null;
  for (const field of fields) {
    if (typeof record?.[field] !== 'string') {
      throw new ShoalError(
        'credentials-invalid',
        `${file}: "${field}" is missing; this is not a Shoal credentials file`,
      );
    }
  }
  return value as Credentials;
}

/** On the controller's own host, the advertised name may lead elsewhere: to a router, or a former controller. */
function preferLocal(credentials: Credentials, file: string): Credentials {
  const { local } = credentials;
  const isOriginal = local?.host === hostname() && existsSync(join(dirname(file), 'store'));
  return isOriginal ? { ...credentials, server: local.server } : credentials;
}

async function readIfThere(file: string): Promise<string | undefined> {
  try {
    return await readTextFile(file);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    if (code === 'EACCES') {
      throw new ShoalError('credentials-unreadable', `You don't have permission to read ${file}`, {
        hint: 'Run the command as root, or copy the file to ~/.config/shoal/credentials.json.',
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
    if (text !== undefined) return { ...preferLocal(parse(text, file), file), file };
  }
  throw new ShoalError('credentials-not-found', `No credentials found (looked at ${candidates.join(', ')})`, {
    hint: "Run the command on the controller's host, or copy admin-credentials.json from there and name it with --credentials or SHOAL_CREDENTIALS. On a node, `shoal status --local` works without credentials.",
  });
}
