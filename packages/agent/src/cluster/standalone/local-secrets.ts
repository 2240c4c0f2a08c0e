import { open } from 'node:fs/promises';
import { join } from 'node:path';
import {
  decodeText,
  longestSecret,
  parseYaml,
  ShoalError,
  validateSecretName,
  validateSecretValue,
} from '@shoal/common';
import type { SecretValue } from '../../trust/secrets/secret-store.js';

/** Size limit for the secrets file. */
const mostBytes = 4 * longestSecret;

/** Sources of a standalone agent's secrets. */
export interface LocalSecretsSources {
  /** YAML with names and values. Must be readable only by its owner, which is the agent's user or root. */
  readonly file: string;
  /** Directory of systemd's credentials (`LoadCredential=secrets.yaml:...`), used if `file` doesn't exist. */
  readonly credentialsDirectory?: string | undefined;
  /** Returns a keyed digest in hex, which becomes a value's version. */
  readonly digest: (text: string) => string;
}

/**
 * Reads the secrets of a standalone host; none if there is no file. Throws `failed_precondition` if others
 * can read the file, and `invalid_input` if it is invalid. Errors never contain a value.
 */
export async function readLocalSecrets(sources: LocalSecretsSources): Promise<readonly SecretValue[]> {
  const { file, credentialsDirectory, digest } = sources;
  const handed = credentialsDirectory === undefined ? undefined : join(credentialsDirectory, 'secrets.yaml');
  const found = (await readOwn(file)) ?? (handed === undefined ? undefined : await readOwn(handed));
  if (found === undefined) return [];
  return Object.entries(parsed(found.text, found.path)).map(([name, value]) => {
    validateSecretName(name);
    if (typeof value !== 'string') {
      throw new ShoalError(
        'local-secret-not-text',
        `${found.path}: the value of secret "${name}" is not text. Put it in quotes`,
      );
    }
    validateSecretValue(name, value);
    return { name, version: digest(`${name}\0${value}`).slice(0, 16), value };
  });
}

async function readOwn(path: string): Promise<{ readonly path: string; readonly text: string } | undefined> {
  const handle = await open(path, 'r').catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'ENOENT') return undefined;
    throw new ShoalError('local-secrets-unreadable', `can't read ${path}: ${cause.code}`, { cause });
  });
  if (handle === undefined) return undefined;
  try {
    const { mode, uid, size } = await handle.stat();
    const isOwn = uid === 0 || uid === process.getuid?.();
    if ((mode & 0o077) !== 0 || !isOwn) {
      throw new ShoalError(
        'local-secrets-exposed',
        `${path} contains secrets, but other users may read or change it`,
        {
          hint: `make root or the agent's user its owner, then run: chmod 600 ${path}`,
        },
      );
    }
    if (size > mostBytes)
      throw new ShoalError('local-secrets-too-large', `${path} is larger than ${mostBytes} bytes`);
    return { path, text: decodeText(await handle.readFile(), path) };
  } finally {
    await handle.close();
  }
}

/** The parser's message may quote a line with a secret, so it is left out. */
function parsed(text: string, path: string): Record<string, unknown> {
  let value: unknown;
  try {
    ({ value } = parseYaml(text, path));
  } catch (thrown) {
    const [problem] = ShoalError.from(thrown).problems;
    const line = problem?.position === undefined ? '' : `:${problem.position.line}`;
    throw new ShoalError('local-secrets-invalid', `${path}${line}: invalid YAML`);
  }
  if (value === null) return {};
  if (typeof value === 'object' && !Array.isArray(value)) return value as Record<string, unknown>;
  throw new ShoalError('local-secrets-invalid', `${path}: expected names with text values`);
}
