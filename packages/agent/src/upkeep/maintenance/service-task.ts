import type { ServiceCommand } from '@shoal/common';
import type { Converger } from '../../converge/converger.js';
import type { Clock } from '../../host/clock.js';
import { StepError } from '../../host/step-error.js';
import type { RestartWatch } from '../restarts/restart-watch.js';
import type { TaskContext, TaskHandler } from './task-handler.js';

const results: Readonly<Record<ServiceCommand, string>> = {
  restart: 'restarted',
  reload: 'reloaded',
  stop: 'stopped',
  start: 'started',
};

const asked = ({ params }: TaskContext) =>
  [params['service'] ?? '', params['command'] as ServiceCommand] as const;

/** How often to look for the new code, and the time between, ms: a reload only sends a signal. */
const looks = 20;
const lookMs = 500;

/** Restarts, reloads, stops or starts one service. With the setting `automatic`, only for a pending restart. */
export function serviceTask(
  commands: Converger['commands'],
  restarts: Pick<RestartWatch, 'look' | 'pending'> | undefined,
  clock: Pick<Clock, 'sleep'>,
): TaskHandler {
  const pending = async (task: TaskContext) => {
    await restarts?.look(true);
    return restarts?.pending.get(asked(task)[0]);
  };
  return {
    async prepare(task) {
      if (task.params['automatic'] && !(await pending(task)))
        return { unchanged: 'no restart is pending now' };
      const unchanged = await commands.needless(...asked(task));
      return unchanged === undefined ? undefined : { unchanged };
    },
    async work(task) {
      const [service, command] = asked(task);
      task.progress(`${command} in progress`);
      const before = await pending(task);
      if (task.params['automatic'] && !before) return 'no restart is pending now';
      await commands.run(service, command, before?.helpers);
      // Without the failure, the controller would ask again and again.
      for (let look = 1; before && (await pending(task)) && task.params['automatic']; look++) {
        if (look === looks) throw new StepError(`${service} still runs old code after its ${command}`);
        await clock.sleep(lookMs, task.signal);
      }
      return results[command];
    },
  };
}
