import { readFileSync } from 'node:fs';

/** Undefined if `read` throws, as it does in /proc and /sys when a process has just ended. */
export function tryRead<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Empty if the file can't be read. Synchronous, for the kernel's files and other tiny ones. */
export function readSystemFile(path: string): string {
  return tryRead(() => readFileSync(path, 'utf8')) ?? '';
}
