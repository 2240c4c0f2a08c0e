import { rm } from 'node:fs/promises';
import { prepareReplacement } from '../files/replace.js';
import type { RenderedService } from '../model/rendered.js';
import type { AttemptContext } from './attempt-context.js';
import { disableUnit } from './remove-service.js';

/** Removes the units of tasks and schedules that a service no longer has. A run in progress continues. */
export async function retireTasks(
  { name: service, tasks = [] }: RenderedService,
  attempt: AttemptContext,
): Promise<void> {
  const { journal, host, progress } = attempt;
  const { tasks: before = [] } = host.state.current.services.find(({ name }) => name === service) ?? {};
  const kept = tasks.flatMap(({ units }) => units);
  for (const unit of before.flatMap(({ units }) => units).filter((one) => !kept.includes(one))) {
    const [path, step] = [`/etc/systemd/system/${unit}`, `delete ${unit}`];
    if (unit.endsWith('.timer')) await disableUnit(service, unit, attempt);
    if (!journal.hasBegun(service, step)) {
      const undo = { ...(await prepareReplacement(path, journal.directory)), isLoaded: true };
      await journal.append({ kind: 'begin', service, step, type: 'file', undo });
    }
    await rm(path, { force: true });
    progress.event(service, 'task', 'done', `${path} deleted`);
  }
}
