import { existsSync } from 'node:fs';
import { link, rename, rm, utimes, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { listIfExists, readIfExists, writeFileAtomic } from '@shoal/common';

/*
 * A file that the agent reads again after a restart has a copy, `NAME.copy`. A bad file is set aside as `NAME.damaged` if
 * its copy replaces it, and otherwise as `NAME.lost`. Neither needs free space on the disk.
 */

/** Returns a number that is higher for newer content, or NaN if the age is unknown. Throws for damaged content. */
export type VersionOf = (text: string) => number;

/** Shared by all files, so that their ages can be compared. It never falls, even if the clock is set back. */
let lastSerial = 0;

export const mirrorOf = (path: string): string => `${path}.copy`;

/** Saves the object with a field `serial`, atomically and with mode 0600. Calls for one path must not overlap. */
export async function writeMirrored(
  path: string,
  content: object,
  encode: (content: object) => string = JSON.stringify,
): Promise<void> {
  lastSerial = Math.max(lastSerial + 1, Date.now());
  const text = encode({ ...content, serial: lastSerial });
  await writeFileAtomic(path, text);
  await mirror(path, text);
}

/** It isn't synced, because each start writes it again. No copy is better than an outdated one. */
export async function mirror(path: string, text: string, flag: 'w' | 'a' = 'w'): Promise<void> {
  await writeFile(mirrorOf(path), text, { mode: 0o600, flag }).catch(() =>
    rm(mirrorOf(path), { force: true }),
  );
}

/** Also deletes its copy, what was set aside, and what an interrupted write has left. */
export async function removeMirrored(path: string): Promise<void> {
  for (const name of await listIfExists(dirname(path))) {
    if (name.replace(/^\./, '').startsWith(`${basename(path)}.`))
      await rm(join(dirname(path), name), { force: true });
  }
  await rm(path, { force: true });
}

/** Whether the file was set aside, and nothing has replaced it yet. */
export function isLost(path: string): boolean {
  return !existsSync(path) && existsSync(`${path}.lost`);
}

/**
 * Restores a damaged or outdated file from its copy, or else sets it aside. A file that somebody has deleted stays
 * deleted. Returns the version that is there now; NaN if there is none.
 */
export async function recoverFile(path: string, versionOf: VersionOf): Promise<number> {
  // Errors other than a bad block say nothing about the content, and the file's reader reports them.
  const text = await readIfExists(path).catch(({ code }) => (code === 'EIO' ? '' : null));
  if (text === null) return Number.NaN;
  const copy = await readIfExists(mirrorOf(path)).catch(() => undefined);
  if (text === undefined) {
    await rm(mirrorOf(path), { force: true });
    return Number.NaN;
  }
  const own = tryVersion(text, versionOf);
  const other = copy === text ? own : tryVersion(copy, versionOf);
  lastSerial = Math.max(lastSerial, own || 0, other || 0);
  // Earlier agents write neither serial nor copy, so a file of unknown age is the newer one.
  if (own !== undefined && !(Number(other) > own)) {
    if (copy !== text) await mirror(path, text);
    return own;
  }
  if (copy === undefined || other === undefined) {
    await markLost(path);
    return Number.NaN;
  }
  await touch(path);
  await rm(`${path}.damaged`, { force: true });
  await link(path, `${path}.damaged`);
  await rename(mirrorOf(path), path);
  await mirror(path, copy);
  return other;
}

/** Sets aside a file that has no usable copy. */
export async function markLost(path: string): Promise<void> {
  await touch(path);
  await rename(path, `${path}.lost`);
  await rm(mirrorOf(path), { force: true });
}

/** The time of a file that was set aside says when the damage was found. */
function touch(path: string): Promise<void> {
  return utimes(path, new Date(), new Date());
}

function tryVersion(text: string | undefined, versionOf: VersionOf): number | undefined {
  try {
    return text === undefined ? undefined : versionOf(text);
  } catch {
    return undefined;
  }
}
