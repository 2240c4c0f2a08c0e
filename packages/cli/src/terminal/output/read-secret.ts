import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { decodeText, longestSecret, readStandardInputBytes, ShoalError } from '@shoal/common';

/** Size of the largest secret in a file: encoded as UTF-16, with a byte-order mark and a line end. */
const largestFile = 2 * longestSecret + 6;

/**
 * Reads the value of a secret: a file's text, unchanged; or without a file, hidden terminal input (typed
 * twice) or standard input, without the final line end. It is never an argument, because other users on the
 * host can see those.
 *
 * @throws ShoalError `invalid_input` if it isn't text or too large, `not_found` if the file doesn't exist
 */
export async function readSecret(name: string, file: string | undefined): Promise<string> {
  if (file !== undefined) return textOf(await fileBytes(file), file);
  if (process.stdin.isTTY) return typed(name);
  const where = 'standard input';
  return textOf(await readStandardInputBytes(largestFile), where).replace(/\r?\n$/, '');
}

/** Reads a user's current password: hidden terminal input, or standard input. */
export function readPassword(user: string): Promise<string> {
  return process.stdin.isTTY ? ask(`Password of ${user}: `) : readSecret(user, undefined);
}

/** Reads a token: a file's text, hidden terminal input, or standard input. */
export function readToken(file: string | undefined): Promise<string> {
  return file === undefined && process.stdin.isTTY ? ask('Token (not shown): ') : readSecret('token', file);
}

/**
 * A note about line ends and spaces at the end of a file's value, which are probably unintended. Undefined if
 * there are none.
 */
export function lineEndNote(name: string, value: string, file: string): string | undefined {
  const text = value.trimEnd();
  const rest = value.slice(text.length);
  if (rest !== '' && !/[\r\n]/.test(text)) {
    return /^\r?\n$/.test(rest)
      ? `The value includes the line end after it. To leave that out: shoal secret set ${name} < ${file}`
      : 'The value includes the spaces or empty lines after it.';
  }
  return value.includes('\r\n') ? 'The value has Windows line ends (CRLF), like the file.' : undefined;
}

async function fileBytes(file: string): Promise<Buffer> {
  return buffer(createReadStream(file, { end: largestFile })).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') throw new ShoalError('file-not-found', `${file} doesn't exist`);
    throw new ShoalError('secret-file-unreadable', `${file} can't be read: ${error.code}`);
  });
}

function textOf(bytes: Buffer, where: string): string {
  if (bytes.length > largestFile) throw tooLarge(where);
  try {
    return decodeText(bytes, where);
  } catch (thrown) {
    const { code, reason, message } = ShoalError.from(thrown);
    const hint =
      'Save the file as UTF-8. Encode a binary value, for example as base64, and decode it where it is used.';
    throw new ShoalError(code, message, { reason, hint });
  }
}

function tooLarge(where: string): ShoalError {
  return new ShoalError(
    'secret-value-too-large',
    `${where} is larger than a secret can be: ${longestSecret / 1024} KiB`,
  );
}

async function typed(name: string): Promise<string> {
  const value = await ask(`Value of ${name} (not shown): `);
  if ((await ask('Repeat it: ')) === value) return value;
  throw new ShoalError('secret-values-differ', 'The two values differ. Nothing was set');
}

/** Reads a line without showing it: readline's echo is discarded, and it turns off the terminal's own. */
export function ask(question: string): Promise<string> {
  process.stderr.write(question);
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  const terminal = createInterface({ input: process.stdin, output: nowhere, terminal: true });
  return new Promise((resolve, reject) => {
    terminal.once('SIGINT', () => terminal.close());
    terminal.once('close', () => reject(new ShoalError('cancelled', 'Cancelled. Nothing was set')));
    terminal.once('line', (line) => {
      resolve(line);
      terminal.close();
    });
  }).finally(() => process.stderr.write('\n')) as Promise<string>;
}
