import { statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

/** How long a start may take, ms. */
const startMs = 20_000;
const intervalMs = 200;

/**
 * Waits while this host's controller is starting, because `systemctl start` returns before it listens. A controller
 * that is stopped, or was started long ago, causes no wait.
 *
 * @param runtimeDirectory - systemd creates it at each start, and deletes it when the process ends
 */
export async function waitWhileStarting(
  answers: () => Promise<unknown>,
  runtimeDirectory: string = '/run/shoal-controller',
): Promise<void> {
  const isStarting = (): boolean => {
    const startedAt = statSync(runtimeDirectory, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    return Math.abs(Date.now() - startedAt) < startMs;
  };
  const end = performance.now() + startMs;
  while (performance.now() < end && isStarting() && !(await answers())) await pause(intervalMs);
}
