import { writeSync } from 'node:fs';
import { logRecords, silent } from './fixtures.test.support.js';
import { type OpenLogStorage, openLogStorage } from './log-storage.js';
import type { ReadPosition } from './read-in-order.js';

/** Small segments, so that one is closed or packed most of the time. */
function open(dir: string): Promise<OpenLogStorage> {
  return openLogStorage({
    dir,
    retention: { ageMs: 1e12, bytes: 1e10 },
    now: Date.now,
    logger: silent,
    segmentBytes: 40_000,
  });
}

/**
 * Stores numbered lines until the disk fails. Like an agent, each node continues after its last acknowledged line,
 * and prints each acknowledgment as `NODE NUMBER`.
 */
export async function writeForever(
  dir: string,
  acknowledged: Readonly<Record<string, number>>,
): Promise<void> {
  const storage = await open(dir);
  const write = async ([node, first]: [string, number]): Promise<void> => {
    for (let upto = first; ;) {
      upto = await storage.append(node, 'spool', logRecords(upto + 1, upto + 1 + (upto % 199)));
      writeSync(1, `${node} ${upto}\n`);
    }
  };
  await Promise.all(Object.entries(acknowledged).map(write));
}

/** The numbers of each node's stored lines, in order of arrival. */
export async function storedNumbers(dir: string): Promise<Map<string, number[]>> {
  const storage = await open(dir);
  const stored = new Map<string, number[]>();
  for (const node of storage.ends().keys()) {
    const numbers: number[] = [];
    for (let after: ReadPosition | undefined = { segment: 0, offset: 0 }; after !== undefined;) {
      const read = await storage.read(node, after);
      for (const { line } of read?.lines ?? []) numbers.push(Number(line.slice('line '.length)));
      after = read?.next;
    }
    stored.set(node, numbers);
  }
  await storage.close();
  return stored;
}
