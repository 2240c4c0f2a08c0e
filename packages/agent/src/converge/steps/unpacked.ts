import type { Stats } from 'node:fs';
import { chmod, chown, lstat, open, readdir, rm, utimes } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { coded } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { Ownership } from '../files/ownership.js';

/** Limits for the contents of an archive. */
export interface UnpackedLimits {
  readonly maxBytes: number;
  readonly maxEntries: number;
}

/** No real file is older, ms since the epoch. Reproducible archives have 1970, 1980 or 1985. */
const oldestRealTime = Date.UTC(2000, 0);
const appleDouble = Buffer.from('00051607', 'hex');

/**
 * Checks what was unpacked, independent of the archive's listing, and sets its owner. Throws a StepError for
 * hard links to the outside, devices, and contents over the limits. Only the owner gets write access, and set-id
 * bits are removed. Symbolic links can point anywhere, and are never followed.
 */
export async function settleUnpacked(
  root: string,
  step: UnpackedLimits & { readonly normalize?: boolean; readonly keepPrivate?: boolean },
  owner: Ownership,
): Promise<void> {
  const files = new Files(step);
  const found = new Map<string, Stats>();
  const visit = async (path: string): Promise<void> => {
    const stat = await lstat(path);
    const shown = path.slice(root.length + 1);
    // Links stay with the agent: their owner could redirect later steps.
    if (stat.isSymbolicLink()) return;
    if (step.normalize && (await isMacMetadata(path, stat))) return rm(path, { recursive: true });
    if (stat.isFile()) files.add(shown, stat);
    else if (!stat.isDirectory()) throw new StepError(coded('archive-special-file', { path: shown }));
    found.set(path, stat);
    if (stat.isDirectory()) for (const name of await readdir(path)) await visit(join(path, name));
  };
  await visit(root);
  files.refuseOutside();
  const regular = [...found.values()].filter((stat) => stat.isFile());
  const hasOneTime = regular.length > 1 && regular.every(({ mtimeMs }) => mtimeMs === regular[0]?.mtimeMs);
  // Where only some files are private, somebody meant that. If all are, it was the umask.
  const isAllPrivate = regular.every(({ mode }) => (mode & 0o044) === 0);
  const closed = regular.filter(({ mode }) => (mode & 0o004) === 0);
  const kept = new Set(step.keepPrivate && 2 * closed.length <= regular.length ? closed : []);
  const now = new Date();
  for (const [path, stat] of found) {
    const mode = (stat.mode & 0o755) | (stat.isDirectory() ? 0o700 : 0o600);
    const isForAll = step.normalize && !kept.has(stat) && (isAllPrivate || (mode & 0o044) !== 0);
    if (owner.uid !== -1 || owner.gid !== -1) await chown(path, owner.uid, owner.gid);
    await chmod(path, isForAll ? mode | (mode & 0o100 ? 0o755 : 0o644) : mode);
    // With a fixed time, web servers would give a changed file of the same size the same ETag.
    if (stat.mtimeMs < oldestRealTime || (step.normalize && hasOneTime)) await utimes(path, now, now);
  }
}

/** What a Mac adds to an archive for extended attributes. `._001.sql` could be taken for a migration. */
async function isMacMetadata(path: string, stat: Stats): Promise<boolean> {
  if (stat.isDirectory()) return basename(path) === '__MACOSX';
  if (!stat.isFile() || !basename(path).startsWith('._')) return false;
  const file = await open(path);
  const { buffer } = await file.read(Buffer.alloc(4), 0, 4, 0).finally(() => file.close());
  return buffer.equals(appleDouble);
}

/** Files seen so far. All hard links of a file must be inside. */
class Files {
  readonly #limits: UnpackedLimits;
  readonly #names = new Map<number, { missing: number; shown: string }>();
  #count = 0;
  #bytes = 0;

  constructor(limits: UnpackedLimits) {
    this.#limits = limits;
  }

  add(shown: string, { ino, nlink, size }: { ino: number; nlink: number; size: number }): void {
    const { maxEntries, maxBytes } = this.#limits;
    this.#count += 1;
    if (this.#count > maxEntries)
      throw new StepError(coded('archive-too-many-entries', { limit: maxEntries }));
    const known = this.#names.get(ino);
    if (known === undefined) this.#bytes += size;
    if (this.#bytes > maxBytes) throw new StepError(coded('archive-too-large', { limit: maxBytes }));
    this.#names.set(ino, { shown, missing: (known?.missing ?? nlink) - 1 });
  }

  refuseOutside(): void {
    const outside = [...this.#names.values()].find(({ missing }) => missing !== 0);
    if (outside !== undefined) throw new StepError(coded('archive-hard-link', { path: outside.shown }));
  }
}
