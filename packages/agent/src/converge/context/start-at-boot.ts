import { changeUnit, showUnit } from '../../supervise/systemctl.js';
import { isStopped } from '../model/state.js';
import type { HostAccess } from './host-access.js';

/**
 * Disables the unit of a service that an operator has stopped, because systemd would start it at boot, and enables it
 * otherwise. Only for a unit that a step enables. Throws StepError.
 */
export async function syncStartAtBoot(name: string, { state, run }: HostAccess): Promise<void> {
  const { process, units = [] } = state.current.services.find((one) => one.name === name) ?? {};
  const unit = units.find((one) => one === process?.unit);
  if (unit === undefined) return;
  const [from, verb] = isStopped(name, state.current) ? ['enabled', 'disable'] : ['disabled', 'enable'];
  if ((await showUnit(run, unit)).file === from) await changeUnit(run, verb, unit);
}
