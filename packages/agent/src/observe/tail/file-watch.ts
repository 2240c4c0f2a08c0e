import { type FSWatcher, watch } from 'node:fs';
import { untilNextRound } from '../../host/next-round.js';

/**
 * Waits until the file changes, or until `isOver` resolves with true: it is asked once the watch is active,
 * and then every `checkMs` with `isLate` set, for changes without an event. By default the wait lasts
 * `checkMs` at most. Nothing is watched between two calls, so a busy file causes one event per call and not
 * one per line. A file that can't be watched (missing, no watches left) is only checked.
 */
export async function fileEvent(
  path: string | undefined,
  checkMs: number,
  signal: AbortSignal,
  isOver: (isLate: boolean) => Promise<boolean> = async (isLate) => isLate,
): Promise<void> {
  if (signal.aborted) return;
  await new Promise<void>((resolve) => {
    let watcher: FSWatcher | undefined;
    const done = () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      watcher?.close();
      watcher = undefined;
      resolve();
    };
    const check = (isLate: boolean) => {
      void isOver(isLate).then(
        (over) => over && done(),
        () => done(),
      );
    };
    const checkLater = (): NodeJS.Timeout =>
      setTimeout(
        () => {
          timer = checkLater();
          check(true);
        },
        untilNextRound(checkMs, performance.now()),
      ).unref();
    let timer = checkLater();
    signal.addEventListener('abort', done);
    if (path === undefined) return;
    try {
      watcher = watch(path, { persistent: false }, done);
      watcher.on('error', () => watcher?.close());
    } catch {
      return;
    }
    check(false);
  });
}
