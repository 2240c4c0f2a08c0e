import type { RenderedService } from '../model/rendered.js';
import { proxyUnitPrefix } from '../proxy/local-proxy.js';
import { firewallUnit } from '../render/firewall.js';
import type { AttemptContext } from './attempt-context.js';
import { disableUnit } from './remove-service.js';

/** Stops the firewall, the local proxies and the off-site backups that a service no longer has. */
export async function retireUnits({ name, steps }: RenderedService, attempt: AttemptContext): Promise<void> {
  const { units = [] } = attempt.host.state.current.services.find((one) => one.name === name) ?? {};
  for (const unit of units) {
    const [isFirewall, isOffSite] = [unit === firewallUnit(name), unit === `shoal-off-site-${name}.timer`];
    if (!isFirewall && !isOffSite && !unit.startsWith(proxyUnitPrefix)) continue;
    if (steps.some((step) => step.type === 'unit' && step.unit === unit)) continue;
    await disableUnit(name, unit, attempt);
    if (isFirewall) attempt.progress.event(name, 'firewall', 'done', 'its ports are open to all hosts');
    else attempt.progress.event(name, isOffSite ? 'off-site' : 'proxy', 'done', `${unit} stopped`);
  }
}
