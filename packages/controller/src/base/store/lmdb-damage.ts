import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { access, constants } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';

const readEverything = `
  const [, lmdb, path] = process.argv;
  const root = require(lmdb).open({ path, noSubdir: false, overlappingSync: false });
  for (const name of ['data', 'meta'])
    root.openDB({ name, encoding: 'binary', keyEncoding: 'binary' }).getRange().forEach(() => {});
  root.close();`;

/**
 * Whether the existing `LmdbStore` in a directory is so damaged that it crashes its reader. LMDB trusts its
 * file, so another process tries it.
 */
export async function crashesReader(directory: string): Promise<boolean> {
  for (const path of [directory, join(directory, 'data.mdb')])
    await access(path, constants.R_OK | constants.W_OK);
  const lmdb = createRequire(import.meta.url).resolve('lmdb');
  const reader = spawn(process.execPath, ['-e', readEverything, lmdb, resolve(directory)], {
    stdio: 'ignore',
  });
  const [, signal] = await once(reader, 'exit');
  return ['SIGSEGV', 'SIGBUS', 'SIGABRT', 'SIGFPE'].includes(signal);
}
