import pLimit from 'p-limit';

/**
 * Node.js does all file operations in four threads, in order of arrival, so the store must not wait behind thousands
 * of journals. But each operation also takes a turn of the event loop, and a busy controller has only a few in a second.
 */
export const journalsAtOnce: number = 64;

const semaphore = pLimit(journalsAtOnce);

/** Runs file operations of a journal when it is their turn. `work` must not call this again. */
export function withDiskSlot<T>(work: () => Promise<T>): Promise<T> {
  return semaphore(work);
}
