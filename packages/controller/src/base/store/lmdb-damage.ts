import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { access, constants } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';

/** MDB_PAGE_NOTFOUND, MDB_CORRUPTED and MDB_INVALID. */
const damageCodes = [-30797, -30796, -30793];
const damagedExit = 3;

const readEverything = `
  process.on('uncaughtException', ({ code }) => process.exit([${damageCodes}].includes(code) ? ${damagedExit} : 1));
  const [, lmdb, path] = process.argv;
  const root = require(lmdb).open({ path, noSubdir: false, overlappingSync: false });
  for (const name of ['data', 'meta'])
    root.openDB({ name, encoding: 'binary', keyEncoding: 'binary' }).getRange().forEach(() => {});
  root.close();`;

/**
 * Whether the existing `LmdbStore` in a directory is too damaged to be read. LMDB mostly trusts its file, and can
 * crash, so another process tries it.
 */
export async function isDamaged(directory: string): Promise<boolean> {
  for (const path of [directory, join(directory, 'data.mdb')])
    await access(path, constants.R_OK | constants.W_OK);
  const lmdb = createRequire(import.meta.url).resolve('lmdb');
  const reader = spawn(process.execPath, ['-e', readEverything, lmdb, resolve(directory)], {
    stdio: 'ignore',
  });
  const [exitCode, signal] = await once(reader, 'exit');
  return exitCode === damagedExit || ['SIGSEGV', 'SIGBUS', 'SIGABRT', 'SIGFPE'].includes(signal);
}
