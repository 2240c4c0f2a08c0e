import type { RenderedService } from '../model/rendered.js';
import { proxyUnitPrefix } from '../proxy/local-proxy.js';
import type { AttemptContext } from './attempt-context.js';
import { disableUnit } from './remove-service.js';

/** The units that only serve one service, by the start of their names. Others may be shared, or the host's own. */
const helpers: readonly { readonly prefix: string; readonly step: string }[] = [
  { prefix: proxyUnitPrefix, step: 'proxy' },
  { prefix: 'shoal-off-site-', step: 'off-site' },
];

/** Stops the helper units that a service no longer has. */
export async function retireUnits({ name, steps }: RenderedService, attempt: AttemptContext): Promise<void> {
  const { units = [] } = attempt.host.state.current.services.find((one) => one.name === name) ?? {};
  for (const unit of units) {
    const helper = helpers.find(({ prefix }) => unit.startsWith(prefix));
    if (helper === undefined || steps.some((step) => step.type === 'unit' && step.unit === unit)) continue;
    await disableUnit(name, unit, attempt);
    attempt.progress.event(name, helper.step, 'done', `${unit} stopped`);
  }
}
