import type { ServiceCommand } from '@shoal/common';
import type { Converger } from '../../converge/converger.js';
import type { TaskContext, TaskHandler } from './task-handler.js';

const results: Readonly<Record<ServiceCommand, string>> = {
  restart: 'restarted',
  reload: 'reloaded',
  stop: 'stopped',
  start: 'started',
};

const asked = ({ params }: TaskContext) =>
  [params['service'] ?? '', params['command'] as ServiceCommand] as const;

/** Restarts, reloads, stops or starts one service. */
export function serviceTask(commands: Converger['commands']): TaskHandler {
  return {
    async prepare(task) {
      const unchanged = await commands.needless(...asked(task));
      return unchanged === undefined ? undefined : { unchanged };
    },
    async work(task) {
      const [service, command] = asked(task);
      task.progress(`${command} in progress`);
      await commands.run(service, command);
      return results[command];
    },
  };
}
