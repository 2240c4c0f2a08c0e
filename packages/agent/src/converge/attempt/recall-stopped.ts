import { showActivity } from '../../supervise/systemctl.js';
import type { HostAccess } from '../context/host-access.js';
import type { RenderedService } from '../model/rendered.js';

/** After the state was lost, takes each service whose unit exists and is inactive for one that an operator stopped. */
export async function recallStopped(
  services: readonly RenderedService[],
  { state, supervisor, run }: Pick<HostAccess, 'state' | 'supervisor' | 'run'>,
): Promise<void> {
  if (state.current.isLost !== true) return;
  const stopped: string[] = [];
  for (const { name, process } of supervisor.kind === 'systemd' ? services : []) {
    const unit = process.unit === undefined ? undefined : await showActivity(run, process.unit);
    if (unit?.found && unit.active === 'inactive') stopped.push(name);
  }
  await state.update({ stopped, isLost: false });
}
