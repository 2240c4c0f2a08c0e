import { readFile } from 'node:fs/promises';
import { ShoalError } from '../errors/shoal-error.js';
import { decodeText } from '../text/decode-text.js';

const longest = 10_000;

/**
 * Reads a secret from its file, without spaces and line ends around it.
 *
 * @throws ShoalError without the content of the file
 */
export async function readSecretLine(path: string): Promise<string> {
  const bytes = await readFile(path).catch((thrown: NodeJS.ErrnoException) => {
    const reason = thrown.code === 'ENOENT' ? 'file-not-found' : 'file-unreadable';
    throw new ShoalError(reason, `can't read ${path}: ${thrown.code ?? 'unknown error'}`);
  });
  const secret = decodeText(bytes, path).trim();
  if (secret !== '' && secret.length <= longest && !/\s/.test(secret)) return secret;
  throw new ShoalError('content-invalid', `${path} must contain one line without spaces`);
}
