import { randomBytes } from 'node:crypto';
import { mkdir, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreMissing, listIfExists, readIfExists, writeFileAtomic } from '@shoal/common';

/** All that one data directory received from nodes, or a copy of it. */
export interface PartName {
  readonly id: string;
  /** Of a copy: when the original was last changed, ms since the epoch. Absent: this is the original. */
  readonly changedAt?: number;
}

/** A part that was taken over from another controller. */
export type CopyName = Required<PartName>;

/** A file of a part. */
export interface PartFile {
  /** Relative to the part's directory. */
  readonly path: string;
  readonly bytes: number;
  /** ms since the epoch. */
  readonly changedAt: number;
}

/** Whether this is a path that storages write. None of them leads out of a part's directory. */
export function isPartFile(path: string): boolean {
  return /^(logs|stats|traffic)(\/\w[\w.-]*)+\/(\d{10}\.(seg|pack)|checkpoint\.json)$/.test(path);
}

/** Whether this text can identify a part. */
export function isPartId(id: string): boolean {
  return /^[0-9a-f]{16}$/.test(id);
}

/** Contains the identity of a data directory's own part, and the copies. */
export function historyDirectory(dataDir: string): string {
  return join(dataDir, 'history');
}

/** The directory that contains a part's `logs`, `stats` and `traffic`. */
export function directoryOf(dataDir: string, { id, changedAt }: PartName): string {
  return changedAt === undefined ? dataDir : join(historyDirectory(dataDir), `${id}.${changedAt}`);
}

/** The identity of a data directory's own part. The first call creates it. */
export async function ownPartId(dataDir: string): Promise<string> {
  const file = join(historyDirectory(dataDir), 'id');
  const stored = (await readIfExists(file)) ?? '';
  if (isPartId(stored)) return stored;
  const id = randomBytes(8).toString('hex');
  await mkdir(historyDirectory(dataDir), { recursive: true, mode: 0o700 });
  await writeFileAtomic(file, id);
  return id;
}

/** The complete copies in a data directory. */
export async function copiesIn(dataDir: string): Promise<CopyName[]> {
  const names = await listIfExists(historyDirectory(dataDir));
  return names.flatMap((name) => {
    const [, id = '', changedAt] = /^(\w+)\.(\d+)$/.exec(name) ?? [];
    return isPartId(id) ? [{ id, changedAt: Number(changedAt) }] : [];
  });
}

/** One of each part: the original, or else the newest copy. The order stays. */
export function newestParts<Part extends PartName>(parts: readonly Part[]): Part[] {
  const time = ({ changedAt = Number.POSITIVE_INFINITY }: PartName): number => changedAt;
  const newest = new Map<string, Part>();
  for (const part of parts) if (time(part) >= time(newest.get(part.id) ?? part)) newest.set(part.id, part);
  return parts.filter((part) => newest.get(part.id) === part);
}

/** The files of the part in a directory, sorted. */
export async function filesIn(directory: string): Promise<PartFile[]> {
  const files: PartFile[] = [];
  for (const kind of ['logs', 'stats', 'traffic']) {
    const names = (await readdir(join(directory, kind), { recursive: true }).catch(ignoreMissing)) ?? [];
    for (const path of names
      .map((name) => join(kind, name))
      .filter(isPartFile)
      .sort()) {
      const found = await stat(join(directory, path)).catch(ignoreMissing);
      if (found !== undefined) files.push({ path, bytes: found.size, changedAt: Math.round(found.mtimeMs) });
    }
  }
  return files;
}
