import type { RenderedService } from '../model/rendered.js';
import { firewallUnit } from '../render/firewall.js';
import type { AttemptContext } from './attempt-context.js';
import { disableUnit } from './remove-service.js';

/** Opens the ports of a service that no longer has `reachableFrom: balancers`. */
export async function retireFirewall(
  { name, steps }: RenderedService,
  attempt: AttemptContext,
): Promise<void> {
  const unit = firewallUnit(name);
  const had = attempt.host.state.current.services.find((one) => one.name === name)?.units.includes(unit);
  if (!had || steps.some((step) => step.type === 'unit' && step.unit === unit)) return;
  await disableUnit(name, unit, attempt);
  attempt.progress.event(name, 'firewall', 'done', 'its ports are open to all hosts');
}
