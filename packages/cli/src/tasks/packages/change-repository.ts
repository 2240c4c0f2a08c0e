import { createReadStream } from 'node:fs';
import { mkdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  diskFullBytes,
  type Platform,
  readRepository,
  repositoryIndex,
  requireSpace,
  ShoalError,
  type StoredPackage,
  storedPath,
  syncDirectory,
  writeFileAtomic,
} from '@shoal/common';
import { identify, invalidPackage } from './identify.js';
import { lockedChange } from './locked-change.js';

const mostBytes = 2 * 1024 ** 3;
/** An agent receives the list for its platform in one message. */
const mostPackages = 5000;
/** The controller's store is usually on the same disk. */
const reserveBytes = 4 * diskFullBytes;

/** A file to add. */
interface Incoming extends Platform {
  readonly path: string;
  /** Known for files of a fetched folder. */
  readonly sha256?: string;
}

/** How packages are added. */
export interface AddOptions {
  /** For single files. A fetched folder states its own. */
  readonly platform: Platform;
  readonly signal?: AbortSignal;
  readonly onChecked?: (one: StoredPackage, count: number, total: number) => void;
}

/**
 * Copies package files and fetched folders into a repository. Other versions stay, because older revisions may need
 * them. If one file is refused, nothing is added.
 */
export async function addPackages(
  paths: readonly string[],
  directory: string,
  options: AddOptions,
): Promise<StoredPackage[]> {
  const files = (await Promise.all(paths.map((path) => filesOf(path, options.platform)))).flat();
  return await changing(directory, async (before, incoming) => {
    const added = new Map<string, { readonly one: StoredPackage; readonly copy: string }>();
    for (const [index, file] of files.entries()) {
      options.signal?.throwIfAborted();
      const copy = join(incoming, String(index));
      const one = await copyChecked(file, copy);
      added.set(storedPath(directory, one), { one, copy });
      options.onChecked?.(one, index + 1, files.length);
    }
    const kept = before.filter((one) => !added.has(storedPath(directory, one)));
    if (kept.length + added.size > mostPackages) {
      throw new ShoalError(
        'package-command-impossible',
        `A repository holds at most ${mostPackages} packages`,
        {
          hint: 'Remove some first: shoal package rm',
        },
      );
    }
    for (const [path, { copy }] of added) {
      await mkdir(dirname(path), { recursive: true });
      await rename(copy, path);
      await syncDirectory(dirname(path));
    }
    const packages = [...added.values()].map(({ one }) => one);
    await writeIndex(directory, [...kept, ...packages]);
    return packages;
  });
}

/** Removes the packages that `choose` returns. Their files go first, so that it works on a full disk. */
export function removePackages(
  directory: string,
  choose: (all: readonly StoredPackage[]) => readonly StoredPackage[],
): Promise<readonly StoredPackage[]> {
  return changing(directory, async (before) => {
    const removed = choose(before);
    for (const one of removed) await rm(storedPath(directory, one), { force: true });
    await writeIndex(
      directory,
      before.filter((one) => !removed.includes(one)),
    );
    return removed;
  });
}

function changing<T>(
  directory: string,
  change: (before: readonly StoredPackage[], incoming: string) => Promise<T>,
): Promise<T> {
  return lockedChange('packages', repositoryIndex(directory), async (incoming) =>
    change(await readRepository(directory), incoming),
  );
}

function writeIndex(directory: string, packages: readonly StoredPackage[]): Promise<void> {
  return writeFileAtomic(repositoryIndex(directory), `${JSON.stringify(packages, null, 1)}\n`, {
    mode: 0o644,
  });
}

async function filesOf(path: string, platform: Platform): Promise<Incoming[]> {
  if (!(await stat(path).catch(() => undefined))?.isDirectory()) return [{ ...platform, path }];
  const packages = await readRepository(path);
  if (packages.length === 0) throw invalidPackage(path, 'is a folder without a list of fetched packages');
  return packages.map((one) => ({
    ...one,
    system: one.system ?? platform.system,
    path: storedPath(path, one),
  }));
}

/** Checks the copy, because the original could still change. */
async function copyChecked(file: Incoming, copy: string): Promise<StoredPackage> {
  const { path, sha256 } = file;
  const found = await stat(path).catch(() => undefined);
  if (!found?.isFile()) throw new ShoalError('file-not-found', `No such file: ${path}`);
  if (found.size > mostBytes) throw new ShoalError('file-too-large', `${path} is larger than 2 GiB`);
  await mkdir(dirname(copy), { recursive: true });
  requireSpace(dirname(copy), found.size + reserveBytes);
  await writeFileAtomic(copy, contentOf(path), { mode: 0o644 });
  const one = await identify(copy, path, file);
  if (sha256 !== undefined && sha256 !== one.sha256) throw invalidPackage(path, "doesn't match its checksum");
  return one;
}

/** Opens the file only when it is read, so that the reader receives the error. */
async function* contentOf(path: string): AsyncIterable<Buffer> {
  yield* createReadStream(path);
}
