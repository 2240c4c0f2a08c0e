import { statSync } from 'node:fs';
import { coded, diskSpace, formatBytes, spareBytes } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { StepContext } from '../context/step-handler.js';

const lookEveryMs = 100;
const reportEveryMs = 10_000;
const slowAfterMs = 2 * 60_000;

/** The error for an image that doesn't fit. */
export function noRoom(image: string, reason: string): StepError {
  return new StepError(coded('image-no-space', { image, detail: reason }));
}

/** Throws unless the directories can take these numbers of bytes, and leave the reserve for services. */
export function requireRoom(
  image: string,
  needs: readonly (readonly [directory: string, bytes: number])[],
): void {
  for (const [directory] of needs) {
    const sameDisk = needs.filter(([other]) => statSync(other).dev === statSync(directory).dev);
    const needed = sameDisk.reduce((sum, [, bytes]) => sum + bytes, 0);
    const spare = spareBytes(directory);
    if (needed > spare)
      throw noRoom(
        image,
        `it needs ${formatBytes(needed)} while it is loaded, and the disk of ${directory} has ${formatBytes(spare)} to spare`,
      );
  }
}

/** Runs `fetch` and reports its progress. Stops it before a disk of these directories runs full. */
export async function guardingDisks<T>(
  image: string,
  directories: readonly string[],
  { clock, signal, output }: Pick<StepContext, 'clock' | 'signal' | 'output'>,
  fetch: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const free = (directory: string) => diskSpace(directory)?.freeBytes ?? 0;
  const before = directories.map(free);
  const began = clock.elapsed();
  const end = new AbortController();
  let reportedAt = began;
  let full: StepError | undefined;
  const look = () => {
    const low = directories.find((directory) => spareBytes(directory) === 0);
    if (low !== undefined) {
      full = noRoom(image, `the disk of ${low} has only ${formatBytes(free(low))} left, which services need`);
      end.abort();
    }
    const now = clock.elapsed();
    if (now - reportedAt < reportEveryMs) return;
    const written = Math.max(0, ...directories.map((directory, at) => (before[at] ?? 0) - free(directory)));
    const isSlow = now - began >= slowAfterMs && reportedAt - began < slowAfterMs;
    output(
      `${formatBytes(written)} written${isSlow ? '; a large image may need a longer rollout.nodeDeadline' : ''}`,
    );
    reportedAt = now;
  };
  const watch = async () => {
    for (; !end.signal.aborted; await clock.sleep(lookEveryMs, end.signal)) look();
  };
  const watching = watch();
  try {
    end.signal.throwIfAborted();
    return await fetch(AbortSignal.any([signal, end.signal]));
  } catch (thrown) {
    throw full ?? thrown;
  } finally {
    end.abort();
    await watching;
  }
}
