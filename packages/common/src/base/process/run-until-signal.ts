import { createLogger } from '../log/logger.js';
import { startWithSpace } from './start-with-space.js';

/** Something that runs until it is stopped. */
export interface Stoppable {
  stop(): Promise<void>;
}

/**
 * Runs a long-running process until SIGTERM or SIGINT, and then stops it gracefully. A signal during startup
 * takes effect once startup is complete, so that everything is stopped. A second signal ends the process
 * immediately with code 1. A start that fails because of a full disk waits for space.
 *
 * @param start - may give up when `stopping` aborts. `fail` ends the run with an error
 * @param reload - reloads configuration on SIGHUP, once startup is complete. Without it,
 * SIGHUP ends the process
 * @throws errors of `start`, `reload` and `stop`
 */
export async function runUntilSignal<T extends Stoppable>(
  start: (stopping: AbortSignal, fail: (error: unknown) => void) => Promise<T>,
  reload?: (running: T) => Promise<void>,
): Promise<void> {
  const stopping = new AbortController();
  let running: T | undefined;
  let isStale = false;
  // Keeps the process alive even if all other timers and sockets are unreferenced.
  const alive = setInterval(() => undefined, 2 ** 30);
  let stop = (): void => undefined;
  let fail = (_error: unknown): void => undefined;
  const signaled = new Promise<void>((resolve, reject) => {
    fail = reject;
    stop = () => {
      if (stopping.signal.aborted) process.exit(1);
      stopping.abort();
      resolve();
    };
  });
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, stop);
  const hangUp = (): void => {
    if (running === undefined) isStale = true;
    else reload?.(running).catch(fail);
  };
  if (reload !== undefined) process.on('SIGHUP', hangUp);
  try {
    const report = (text: string): void => createLogger({ name: 'shoal' }).error(text);
    const attempt = () =>
      start(stopping.signal, fail).catch((thrown: unknown) => {
        if (stopping.signal.aborted && thrown instanceof Error && thrown.name === 'AbortError')
          return undefined;
        throw thrown;
      });
    running = await startWithSpace(attempt, { stopped: signaled.catch(() => undefined), report });
    if (running === undefined) return;
    if (isStale) hangUp();
    await signaled;
    await running.stop();
  } finally {
    clearInterval(alive);
    for (const signal of ['SIGTERM', 'SIGINT'] as const) process.off(signal, stop);
    process.off('SIGHUP', hangUp);
  }
}
