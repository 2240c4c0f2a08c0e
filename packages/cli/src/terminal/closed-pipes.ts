import { once } from 'node:events';

const closed = new AbortController();

/** Aborted when the reader of standard output has gone, as in `shoal logs | head`. */
export const outputClosed: AbortSignal = closed.signal;

/**
 * Lets a command continue without its readers. Exiting here would leave its work half done, with an exit code that
 * says nothing about the result. Commands that only stream end by `outputClosed`.
 */
export function outliveReaders(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      // A terminal that was closed fails with EIO.
      if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
      if (stream === process.stdout) closed.abort();
    });
  }
}

/** Waits until standard output takes more. Resolves with false if nobody reads it any more. */
export async function outputDrained(): Promise<boolean> {
  if (!outputClosed.aborted && process.stdout.writableNeedDrain)
    await once(process.stdout, 'drain').catch(() => {});
  return !outputClosed.aborted;
}
