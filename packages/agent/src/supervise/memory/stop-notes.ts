import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readSystemFile, tryRead } from '../../host/try-read.js';

/** Has a file for each unit that was stopped for its memory, with the reason. The blueprint `app` reads it too. */
export const stopNotesDirectory = '/run/shoal-agent/out-of-memory';

/** A note explains a process's end for this long, milliseconds. Units are checked every 15 s. */
const recentMs = 30_000;

/** Leaves the reason for those who only see a SIGKILL. Never throws: /run may be full. */
export function writeStopNote(directory: string, unit: string, reason: string): void {
  tryRead(() => {
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, unit), reason);
  });
}

/** Why the unit has just been stopped. Undefined: it hasn't. */
export function readStopNote(directory: string, unit: string): string | undefined {
  const path = join(directory, unit.includes('.') ? unit : `${unit}.service`);
  const writtenAt = tryRead(() => statSync(path).mtimeMs) ?? 0;
  return (Date.now() - writtenAt <= recentMs && readSystemFile(path)) || undefined;
}
