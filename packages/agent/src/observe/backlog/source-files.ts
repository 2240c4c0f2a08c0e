import { readdir, stat } from 'node:fs/promises';
import { join, parse } from 'node:path';
import { escapeText } from '@shoal/common';
import { isPattern, namesAt } from '../../host/name-pattern.js';
import { beginningTest, bytesBefore, type FilePosition, fingerprintBytes } from '../tail/fingerprint.js';
import { offsetAfterCollapse } from '../tail/holes.js';
import { openLog } from '../tail/open-log.js';

/** A file of a log source. */
export interface SourceFile {
  readonly path: string;
  readonly inode: number;
  /** Its length, which includes holes. */
  readonly size: number;
  readonly diskBytes: number;
  readonly modifiedMs: number;
  /** It is named like `access.log.1`, `access.log-20270101` or `access.2027-01-01.log`. */
  readonly isRotated: boolean;
  /** Whether a position is from a file with the same first bytes. */
  readonly beginsLike: (position: FilePosition) => boolean;
}

/** Further files are left out. */
const mostFiles = 1000;

/** The regular files of a path or pattern: first the one that is written, then from new to old. */
export async function sourceFiles(source: string): Promise<SourceFile[]> {
  const rotated = isPattern(source) ? [] : await rotatedPaths(source);
  const paths = isPattern(source) ? await namesAt(source) : [source];
  const files: SourceFile[] = [];
  for (const path of [...paths, ...rotated].slice(0, mostFiles)) {
    const file = await describe(path, rotated.includes(path)).catch(() => undefined);
    if (file !== undefined) files.push(file);
  }
  return files.sort((a, b) => Number(a.isRotated) - Number(b.isRotated) || b.modifiedMs - a.modifiedMs);
}

/** Without compressed copies: those are the operator's archive, and may be the only one. */
async function rotatedPaths(path: string): Promise<string[]> {
  const { dir, name, ext } = parse(path);
  const [stem, ending] = [escapeText(name), escapeText(ext)];
  const rotated = new RegExp(`^${stem}(${ending}[.-]\\d[\\d-]*|\\.?\\d{4}-\\d\\d-\\d\\d(-\\d+)?${ending})$`);
  const names = await readdir(dir).catch(() => []);
  return names.filter((other) => rotated.test(other)).map((other) => join(dir, other));
}

async function describe(path: string, isRotated: boolean): Promise<SourceFile | undefined> {
  if (!(await stat(path)).isFile()) return undefined;
  const file = await openLog(path);
  try {
    const { ino: inode, size, blocks, mtimeMs: modifiedMs } = await file.stat();
    const beginsLike = beginningTest(await bytesBefore(file, fingerprintBytes));
    return { path, inode, size, diskBytes: blocks * 512, modifiedMs, isRotated, beginsLike };
  } finally {
    await file.close();
  }
}

/** The file that a position is in. After `copytruncate`, that is the copy. */
export function fileAt(files: readonly SourceFile[], position: FilePosition): SourceFile | undefined {
  const isOwn = ({ inode }: SourceFile): boolean => inode === position.i;
  if (position.n < fingerprintBytes) return files.find(isOwn);
  const alike = files.filter((file) => file.beginsLike(position));
  return alike.find(isOwn) ?? alike[0];
}

/** How far each file has been read. Files without a position are left out. */
export function offsetsIn(
  files: readonly SourceFile[],
  positions: readonly FilePosition[],
): Map<SourceFile, number> {
  const offsets = new Map<SourceFile, number>();
  for (const position of positions) {
    const file = fileAt(files, position);
    if (file !== undefined)
      offsets.set(file, Math.max(offsets.get(file) ?? 0, offsetAfterCollapse(position.o, file.size)));
  }
  return offsets;
}
