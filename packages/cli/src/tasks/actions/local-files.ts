import { existsSync } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import { PassThrough, pipeline } from 'node:stream';
import { messageOf, ShoalError } from '@shoal/common';
import type { LocalEnds } from './exchange.js';

const partBytes = 512 * 1024;

function fileError(verb: string, path: string, cause: unknown): ShoalError {
  return new ShoalError('action-parameter-invalid', `Can't ${verb} ${path}: ${messageOf(cause)}`, { cause });
}

/** Runs `use` with the parts of a file. `-` is the standard input. */
export async function withInput<T>(path: string, use: (input: LocalEnds['input']) => Promise<T>): Promise<T> {
  const fail = (cause: unknown) => Promise.reject(fileError('read', path, cause));
  const source =
    path === '-'
      ? process.stdin
      : (await open(path).catch(fail)).createReadStream({ highWaterMark: partBytes });
  // A pipe delivers small chunks, and each part costs a round trip. So a part has all that arrived during the last.
  const parts = pipeline(source, new PassThrough({ highWaterMark: partBytes }), () => {})[
    Symbol.asyncIterator
  ]();
  return use({ next: () => parts.next().catch(fail) }).finally(() => source.destroy());
}

/** Runs `use` with a new file that only its owner can read, and that gets its name once it is complete. */
export async function withOutput<T extends { readonly isPreview: boolean }>(
  path: string,
  use: (write: LocalEnds['write']) => Promise<T>,
): Promise<T> {
  const fail = (cause: unknown) => Promise.reject(fileError('write', path, cause));
  if (path === '-') return use(toStandardOutput);
  if (existsSync(path)) throw fileError('write', path, 'it exists. Choose another name, or delete it');
  const partial = `${path}.${process.pid}.partial`;
  const file = await open(partial, 'wx', 0o600).catch(fail);
  try {
    const result = await use((bytes) => file.writeFile(bytes).catch(fail));
    await file.sync().catch(fail);
    if (!result.isPreview) await rename(partial, path).catch(fail);
    return result;
  } finally {
    await file.close();
    await rm(partial, { force: true });
  }
}

/** Resolves when the reader has taken them. */
export function toStandardOutput(bytes: Buffer): Promise<void> {
  const cancelled = (cause: Error) =>
    new ShoalError('cancelled', `Cancelled, because standard output takes no more: ${cause.message}`, {
      cause,
    });
  return new Promise((resolve, reject) => {
    process.stdout.write(bytes, (error) => (error ? reject(cancelled(error)) : resolve()));
  });
}
