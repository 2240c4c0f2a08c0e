import type { Clock } from '../../host/clock.js';
import { killGroup } from '../../host/command.js';
import { isAlive } from '../../host/proc-stat.js';
import type { NotedCommand } from './journal.js';

/**
 * Waits for a command that outlived its agent, and kills it at its deadline: two `apt-get install` must not
 * run at the same time. Resolves early if the agent is stopping.
 */
export async function waitForOrphan(
  command: NotedCommand,
  clock: Clock,
  stopping: AbortSignal,
): Promise<void> {
  while (isAlive(command) && !stopping.aborted) {
    const left = command.deadline - clock.now();
    if (left <= 0) killGroup(command.pid, 'SIGKILL');
    await clock.sleep(Math.min(Math.max(left, 50), 200), stopping);
  }
}
