import { readFile } from 'node:fs/promises';
import { decodeText } from './decode-text.js';

/** Reads a text file. Throws errors of `decodeText` and of the file system. */
export async function readTextFile(path: string): Promise<string> {
  return decodeText(await readFile(path), path);
}

/** Reads standard input as text. It stops soon after `maxBytes`, so that callers can reject longer input. */
export async function readStandardInput(maxBytes: number): Promise<string> {
  return decodeText(await readStandardInputBytes(maxBytes), 'standard input');
}

/** Reads the bytes of standard input, and stops soon after `maxBytes`. */
export async function readStandardInputBytes(maxBytes: number): Promise<Buffer> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of process.stdin) {
    parts.push(part as Buffer);
    size += (part as Buffer).length;
    if (size > maxBytes) break;
  }
  return Buffer.concat(parts);
}
