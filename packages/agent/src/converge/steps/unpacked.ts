import { chmod, chown, lstat, readdir, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { coded } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { Ownership } from '../files/ownership.js';

/** Limits for the contents of an archive. */
export interface UnpackedLimits {
  readonly maxBytes: number;
  readonly maxEntries: number;
}

/**
 * Checks what was unpacked, independent of the archive's listing, and sets its owner. Throws a StepError for
 * hard links to the outside, devices, and contents over the limits. Only the owner gets write access, and set-id
 * bits are removed. Symbolic links can point anywhere, and are never followed.
 */
export async function settleUnpacked(root: string, limits: UnpackedLimits, owner: Ownership): Promise<void> {
  const files = new Files(limits);
  const now = new Date();
  const settle = async (path: string): Promise<void> => {
    const stat = await lstat(path);
    const shown = path.slice(root.length + 1);
    // Links stay with the agent: their owner could redirect later steps.
    if (stat.isSymbolicLink()) return;
    if (stat.isFile()) files.add(shown, stat);
    else if (!stat.isDirectory()) {
      throw new StepError(coded('archive-special-file', { path: shown }));
    }
    if (owner.uid !== -1 || owner.gid !== -1) await chown(path, owner.uid, owner.gid);
    await chmod(path, (stat.mode & 0o755) | (stat.isDirectory() ? 0o700 : 0o600));
    // Reproducible archives have no times. Web servers would give a changed file of the same size the same ETag.
    if (stat.mtimeMs <= 1000) await utimes(path, now, now);
    if (!stat.isDirectory()) return;
    for (const name of await readdir(path)) await settle(join(path, name));
  };
  await settle(root);
  files.refuseOutside();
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
