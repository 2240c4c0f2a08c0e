import { readdirSync } from 'node:fs';
import type { LogLine } from '@shoal/common';
import type { Test } from 'tap';
import { silent } from './fixtures.test.support.js';
import { type LogStorageOptions, type OpenLogStorage, openLogStorage } from './log-storage.js';
import type { LogQuery } from './storage.js';

export const now: number = 1_800_000_000_000;

/** A log storage that keeps everything, until the test ends. */
export async function openLogs(
  t: Test,
  dir: string,
  options: Partial<LogStorageOptions> = {},
): Promise<OpenLogStorage> {
  const storage = await openLogStorage({
    dir,
    retention: { ageMs: 1e13, bytes: 1e10 },
    now: () => now,
    logger: silent,
    ...options,
  });
  t.teardown(() => storage.close());
  return storage;
}

/** All matching lines, oldest first, from as many searches as it takes. */
export async function allLines(
  storage: Pick<OpenLogStorage, 'search'>,
  query: LogQuery = {},
): Promise<LogLine[]> {
  const { lines, truncated, next } = await storage.search({ limit: 10_000, ...query });
  if (!truncated) return [...lines];
  if (next === undefined) throw new Error("the search can't be continued");
  if (query.oldest) return [...lines, ...(await allLines(storage, { ...query, after: next }))];
  return [...(await allLines(storage, { ...query, before: next })), ...lines];
}

/** The files in a directory that end like this, sorted. */
export function filesIn(dir: string, end: string): string[] {
  return readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(end))
    .sort();
}
