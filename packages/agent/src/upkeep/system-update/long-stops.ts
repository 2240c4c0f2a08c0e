import { formatDuration, usualStopMs } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import type { ProcessSpec } from '../../supervise/supervisor.js';
import { changeUnit, showActivity } from '../../supervise/systemctl.js';
import type { TaskContext } from '../maintenance/task-handler.js';

/**
 * Stops the processes that may take long, and then reboots. A shutdown would stop their databases and proxies at the
 * same time, and kill them after 30 minutes. If the host stays up, they are started again.
 */
export async function afterLongStops(
  processes: readonly ProcessSpec[],
  run: RunCommand,
  task: Pick<TaskContext, 'progress' | 'signal'>,
  reboot: () => Promise<void>,
): Promise<void> {
  const stopped: string[] = [];
  const cancellable: RunCommand = (command, options) => run(command, { ...options, signal: task.signal });
  try {
    for (const { service, unit, stopTimeoutMs } of processes.toReversed()) {
      if (unit === undefined || stopTimeoutMs <= usualStopMs) continue;
      if ((await showActivity(run, unit)).active === 'inactive') continue;
      task.progress(`${service} has up to ${formatDuration(stopTimeoutMs)} to finish its work`);
      stopped.push(unit);
      await changeUnit(cancellable, 'stop', unit, { stopTimeoutMs });
    }
    task.signal.throwIfAborted();
    await reboot();
  } finally {
    // During a shutdown, systemd refuses this.
    if (stopped.length > 0)
      await run(['systemctl', 'start', '--no-block', '--', ...stopped], { timeoutMs: 20_000 });
  }
}
