import { ownRotation } from './rotate-file.js';
import type { SourceFile } from './source-files.js';

/** The part of a file that must go. */
export interface Cut {
  readonly file: SourceFile;
  /** Everything before this offset. */
  readonly upTo: number;
  readonly action: 'trim' | 'delete';
}

/** A file at its limit is trimmed to this share of it. */
const keptShare = 0.75;
/** A rotated file may still be written for so long after its last change, milliseconds. */
const writtenMs = 60_000;
/** The same if the agent has rotated it, and told the program so. */
const reopenedMs = 2000;

/** What to remove, so that the first of `sourceFiles` takes at most `maxBytes`, and the others together as much again. */
export function planCuts(files: readonly SourceFile[], maxBytes: number, now: number): Cut[] {
  let rotatedBytes = 0;
  return files.flatMap((file, index): Cut[] => {
    // A program reuses the files of a pattern, so they stay.
    if (!file.isRotated) return trimTo(file, index === 0 ? maxBytes : maxBytes / (files.length - 1));
    rotatedBytes += file.diskBytes;
    if (rotatedBytes <= maxBytes) return [];
    const mayBeWritten = now - file.modifiedMs < (ownRotation.test(file.path) ? reopenedMs : writtenMs);
    return mayBeWritten ? trimTo(file, maxBytes) : [{ file, upTo: file.size, action: 'delete' }];
  });
}

function trimTo(file: SourceFile, maxBytes: number): Cut[] {
  const upTo = Math.floor(file.size - maxBytes * keptShare);
  return file.diskBytes > maxBytes && upTo > 0 ? [{ file, upTo, action: 'trim' }] : [];
}
