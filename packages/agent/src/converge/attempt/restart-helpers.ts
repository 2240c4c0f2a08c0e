import { changeUnit } from '../../supervise/systemctl.js';
import type { RenderedService } from '../model/rendered.js';
import { type StepDeps, undoContext } from './step-context.js';

/** Restarts those of these units that the restart of the service's process leaves running, such as its local proxies. */
export async function restartHelpers(
  { name, process }: RenderedService,
  units: readonly string[],
  attempt: StepDeps,
): Promise<void> {
  const { ask, run } = undoContext(name, 'restart', attempt);
  for (const unit of units) {
    const show = ['systemctl', 'show', '--value', '--property=PartOf,BindsTo,Requires', '--', unit];
    const { lines } = await ask(show, { timeoutMs: 20_000 });
    const follows = lines.some((line) => line.split(' ').includes(process.unit ?? unit));
    if (!follows) await changeUnit(run, 'try-restart', unit);
  }
}
