import { listed } from '@shoal/common';
import { runCommand } from '../../host/command.js';
import type { ProcessSpec } from '../../supervise/supervisor.js';
import type { TaskContext, TaskHandler } from '../maintenance/task-handler.js';
import type { HostSystem } from './host-system.js';
import { afterLongStops } from './long-stops.js';
import type { UpdateWatch } from './update-watch.js';

/**
 * Installs updates, and reboots. Its settings: `packages` (`security`, `all`) and `reboot` (`if-needed`,
 * `always`, `never`).
 */
export class UpdateTask implements TaskHandler {
  readonly #system: HostSystem;
  readonly #watch: Pick<UpdateWatch, 'look'>;
  readonly #processes: () => readonly ProcessSpec[];

  constructor(
    system: HostSystem,
    watch: Pick<UpdateWatch, 'look'>,
    processes: () => readonly ProcessSpec[] = () => [],
  ) {
    this.#processes = processes;
    this.#system = system;
    this.#watch = watch;
  }

  async prepare(task: TaskContext): ReturnType<TaskHandler['prepare']> {
    await this.#system.refresh(task);
    const { names, unfinished } = await this.#wanted(task);
    // With unfinished packages, even a download would complete them, which may restart services.
    if (unfinished.length > 0) return undefined;
    if (names.length === 0)
      return (await this.#whyReboot(task)) === '' ? { unchanged: 'nothing to install' } : undefined;
    task.progress(`downloading ${listed(names, 3)}`);
    await this.#system.download(names, task);
    return undefined;
  }

  async work(task: TaskContext): Promise<string> {
    const bootId = this.#system.bootId();
    const hasRebooted = (task.saved('bootId') ?? bootId) !== bootId;
    if (!hasRebooted) {
      await this.#install(task);
      const why = await this.#whyReboot(task);
      if (why !== '') {
        await task.save({ bootId });
        await afterLongStops(this.#processes(), runCommand, task, () => {
          task.progress(`rebooting, because ${why}`);
          return this.#system.reboot(task);
        });
        task.signal.throwIfAborted();
      }
    }
    await this.#watch.look(task);
    return `installed ${task.saved('installed') ?? 'nothing'}${hasRebooted ? '; rebooted' : ''}`;
  }

  async #install(task: TaskContext): Promise<void> {
    const { names, unfinished } = await this.#wanted(task);
    const installed = listed([...unfinished, ...names], 3);
    if (installed === '') return;
    await task.save({ installed });
    task.progress(`installing ${installed}`);
    await this.#system.install(names, task);
  }

  async #wanted(task: TaskContext): Promise<Record<'names' | 'unfinished', readonly string[]>> {
    const { security, other, unfinished } = await this.#watch.look(task);
    return { names: task.params['packages'] === 'all' ? [...security, ...other] : security, unfinished };
  }

  async #whyReboot({ params: { reboot } }: TaskContext): Promise<string> {
    if (reboot === 'never') return '';
    return reboot === 'always' ? 'it was requested' : await this.#system.rebootReason();
  }
}
