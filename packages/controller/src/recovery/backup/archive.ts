import { pipeline, Readable, type Transform } from 'node:stream';
import { ReadableStream } from 'node:stream/web';
import { createGunzip, createGzip } from 'node:zlib';
import { messageOf, ShoalError } from '@shoal/common';
import { Decrypter, Encrypter } from 'age-encryption';
import { type BackupKey, keyHint } from './backup-key.js';
import type { BackupRecord } from './records.js';

/** The content of a file, in parts. */
export type Bytes = AsyncIterable<Uint8Array>;

const magic = Buffer.from('age-encryption.org/v1');
const chunkSize = 64 * 1024;
/** JSON needs at most six characters for each byte of the largest value. */
const longestLine = 8 * 1024 * 1024;

/** Errors of the source reach the reader of the result. */
function through(source: AsyncIterable<string | Uint8Array>, transform: Transform): Transform {
  return pipeline(Readable.from(source), transform, () => undefined);
}

async function* toLines(records: AsyncIterable<BackupRecord>): AsyncGenerator<string> {
  let lines = '';
  for await (const record of records) {
    lines += `${JSON.stringify(record)}\n`;
    if (lines.length < chunkSize) continue;
    yield lines;
    lines = '';
  }
  yield lines;
}

/** Streams a backup file: lines of JSON, compressed with gzip, encrypted with age. */
export async function* writeArchive(records: AsyncIterable<BackupRecord>, key: BackupKey): Bytes {
  const encrypter = new Encrypter();
  encrypter.addRecipient(key.recipient);
  const compressed = through(toLines(records), createGzip({ chunkSize }));
  try {
    yield* await encrypter.encrypt(ReadableStream.from<Uint8Array>(compressed));
  } finally {
    compressed.destroy();
  }
}

/** The error for any other kind of file. */
export function notABackup(name: string): ShoalError {
  return new ShoalError('backup-invalid', `${name} is not a Shoal backup`, {
    hint: 'Use a file that "shoal backup" wrote, without unpacking or decrypting it.',
  });
}

/** Refuses other files early, and keeps a failure to read from looking like damage. */
async function* ageFile(bytes: Bytes, name: string): AsyncGenerator<Uint8Array> {
  let isFirst = true;
  try {
    for await (const part of bytes) {
      if (isFirst && !magic.subarray(0, part.length).equals(part.subarray(0, magic.length)))
        throw notABackup(name);
      isFirst = false;
      yield part;
    }
  } catch (cause) {
    if (ShoalError.is(cause)) throw cause;
    throw new ShoalError('file-unreadable', `${name} can't be read: ${messageOf(cause)}`, { cause });
  }
}

/**
 * Streams the records of a backup file. The file is only known to be complete when they end without an error.
 * @throws ShoalError `backup-invalid`, `backup-key-wrong`, `backup-damaged`, `file-unreadable`
 */
export async function* readArchive(bytes: Bytes, key: BackupKey, name: string): AsyncGenerator<BackupRecord> {
  const decrypter = new Decrypter();
  decrypter.addIdentity(key.identity);
  const file = ageFile(bytes, name);
  try {
    const compressed = await decrypter.decrypt(ReadableStream.from(file));
    let rest = '';
    for await (const text of through(compressed, createGunzip({ chunkSize })).setEncoding('utf8')) {
      const lines = `${rest}${text}`.split('\n');
      rest = lines.pop() ?? '';
      if (rest.length > longestLine) throw notABackup(name);
      for (const line of lines) yield JSON.parse(line) as BackupRecord;
    }
  } catch (cause) {
    throw explain(cause, name);
  } finally {
    // The library doesn't close its source after a bad header.
    file.return(undefined).catch(() => undefined);
  }
}

function explain(cause: unknown, name: string): ShoalError {
  if (ShoalError.is(cause)) return cause;
  if (cause instanceof SyntaxError) return notABackup(name);
  if (messageOf(cause).includes('no identity matched')) {
    return new ShoalError(
      'backup-key-wrong',
      `The key doesn't open ${name}: the backup is from another cluster, or was made with another key`,
      { hint: keyHint },
    );
  }
  return damaged(name, cause);
}

/** The error for a backup that can't be read to its end. */
export function damaged(name: string, cause?: unknown): ShoalError {
  return new ShoalError('backup-damaged', `${name} is damaged or was cut short`, {
    hint: 'Copy it again, or use another backup.',
    cause,
  });
}
