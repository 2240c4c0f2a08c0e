import { readFile } from 'node:fs/promises';
import { decodeText, ShoalError } from '@shoal/common';

const longest = 10_000;

/** A secret from stored settings, in place of a file. Its text is private, so that logs and JSON can't show it. */
export class HeldSecret {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  reveal(): string {
    return this.#text;
  }
}

/** The path of a file with a secret, or the secret itself. */
export type SecretSource = string | HeldSecret;

/**
 * Reads a secret from its file, without spaces and line ends around it.
 *
 * @throws ShoalError without the content of the file
 */
export async function readSecretFile(path: SecretSource): Promise<string> {
  if (path instanceof HeldSecret) return path.reveal();
  const bytes = await readFile(path).catch((thrown: NodeJS.ErrnoException) => {
    const reason = thrown.code === 'ENOENT' ? 'file-not-found' : 'file-unreadable';
    throw new ShoalError(reason, `can't read ${path}: ${thrown.code ?? 'unknown error'}`);
  });
  const secret = decodeText(bytes, path).trim();
  if (secret !== '' && secret.length <= longest && !/\s/.test(secret)) return secret;
  throw new ShoalError('content-invalid', `${path} must contain one line without spaces`);
}
