import { decodeText, ShoalError } from '@shoal/common';
import type { Follows } from '../model/rendered.js';
import { contentOf, filesIn } from './followed.js';

/**
 * Why a file isn't a readable PEM certificate or key, and how to fix it; undefined if its form is correct.
 */
export function pemFault(bytes: Uint8Array, path: string): string | undefined {
  if (bytes.length === 0) return `${path} is empty`;
  try {
    const text = decodeText(bytes, path);
    if (!text.includes('-----BEGIN ')) return `${path} isn't a PEM file: it has no "-----BEGIN"`;
    if (!Buffer.from(bytes).includes('-----BEGIN ')) return `${path} is encoded as UTF-16. Save it as UTF-8`;
    if (/\r(?!\n)/.test(text)) return `${path} has CR line endings. Save it with LF line endings`;
    return undefined;
  } catch (thrown) {
    const { message, hint } = ShoalError.from(thrown);
    return hint === undefined ? message : `${message}. ${hint}`;
  }
}

/** Explains why a program can't load certificates or keys, since its own message usually doesn't. */
export async function pemFaultsIn(
  complaint: string,
  follows: Follows | undefined,
): Promise<readonly string[]> {
  const lines = complaint.split('\n').filter((line) => /certificate|key|pem|ssl/i.test(line));
  const faults: string[] = [];
  for (const place of new Set([...(follows?.certificates ?? []), ...(follows?.files ?? [])])) {
    for (const path of await filesIn(place)) {
      const bytes = lines.some((line) => line.includes(path)) ? await contentOf(path) : undefined;
      const fault = bytes === undefined ? undefined : pemFault(bytes, path);
      if (fault !== undefined) faults.push(fault);
    }
  }
  return faults;
}
