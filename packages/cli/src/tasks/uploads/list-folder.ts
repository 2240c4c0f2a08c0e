import { lstatSync, readdirSync, readlinkSync, type Stats } from 'node:fs';
import { join, posix } from 'node:path';
import { defaultArchiveBytes, defaultArchiveEntries, formatBytes, ShoalError } from '@shoal/common';
import { Minimatch } from 'minimatch';
import { isSpecFile } from './spec-files.js';

/** Globs. One without a slash matches a name at any depth. `include` wins. */
export interface Selection {
  readonly include?: readonly string[];
  readonly exclude?: readonly string[];
}

/** An entry of an archive. */
export interface Entry {
  readonly path: string;
  readonly type: 'File' | 'Directory' | 'SymbolicLink';
  readonly mode: number;
  readonly size: number;
  readonly linkpath?: string;
}

const privateFiles = ['.git', '.env*'];

export function tooLarge(message: string): ShoalError {
  return new ShoalError('upload-too-large', message, {
    hint: "Name only the build's output, or leave files out with --exclude.",
  });
}

function matcher(patterns: readonly string[]): (path: string) => boolean {
  const globs = patterns
    .map((pattern) => pattern.replace(/\/$/, ''))
    .map((pattern) => (pattern.includes('/') ? pattern.replace(/^\.?\//, '') : `**/${pattern}`))
    .map((pattern) => new Minimatch(pattern, { dot: true, nocomment: true, nonegate: true }));
  return (path) => globs.some((glob) => glob.match(path));
}

/**
 * Lists a folder in a fixed order, without what its umask did to the modes. Links aren't followed. `skipped`: what was
 * left out unasked.
 * @throws ShoalError `upload-too-large` as soon as it exceeds what nodes unpack
 */
export function listFolder(
  root: string,
  { include = [], exclude = [] }: Selection,
): { entries: Entry[]; skipped: string[] } {
  const [isIncluded, isExcluded, isPrivate] = [matcher(include), matcher(exclude), matcher(privateFiles)];
  const entries: Entry[] = [];
  const skipped: string[] = [];
  const ownersOnly = new Set<Entry>();
  let bytes = 0;
  const visit = (directory: string, isClosed: boolean): void => {
    for (const name of readdirSync(join(root, directory)).sort()) {
      const path = posix.join(directory, name);
      if (isExcluded(path) && !isIncluded(path)) continue;
      const stat = lstatSync(join(root, path));
      const isLeftOut = (isPrivate(path) || isSpecFile(root, path)) && !isIncluded(path);
      const entry = isLeftOut ? undefined : entryOf(root, path, stat);
      if (entry === undefined) {
        skipped.push(path);
        continue;
      }
      bytes += entry.size;
      if (bytes > defaultArchiveBytes)
        throw tooLarge(
          `${root} exceeds the limit of ${formatBytes(defaultArchiveBytes)} at ${path} (${formatBytes(entry.size)})`,
        );
      if (entries.push(entry) > defaultArchiveEntries)
        throw tooLarge(`${root} has more than ${defaultArchiveEntries} files and folders`);
      const isOwnersOnly = isClosed || (stat.mode & 0o044) === 0;
      if (entry.type === 'Directory') visit(path, isOwnersOnly);
      else if (entry.type === 'File' && isOwnersOnly) ownersOnly.add(entry);
    }
  };
  visit('', false);
  // Where only some files are private, somebody meant that. If all are, it was the umask.
  if (entries.every((entry) => entry.type !== 'File' || ownersOnly.has(entry))) return { entries, skipped };
  // Nodes let an application read such a file, but a static site doesn't serve it.
  const marked = entries.map((entry) =>
    ownersOnly.has(entry) ? { ...entry, mode: entry.mode & 0o750 } : entry,
  );
  return { entries: marked, skipped };
}

/** Undefined for sockets, pipes and devices. */
function entryOf(root: string, path: string, stat: Stats): Entry | undefined {
  if (stat.isFile()) return { path, type: 'File', mode: stat.mode & 0o111 ? 0o755 : 0o644, size: stat.size };
  if (stat.isDirectory()) return { path, type: 'Directory', mode: 0o755, size: 0 };
  if (!stat.isSymbolicLink()) return undefined;
  return { path, type: 'SymbolicLink', mode: 0o777, size: 0, linkpath: readlinkSync(join(root, path)) };
}
