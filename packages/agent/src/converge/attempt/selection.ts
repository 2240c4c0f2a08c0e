import { withoutSupplied } from '../certificates/supplied.js';
import { isPreparation } from '../container/preparation.js';
import type { RenderedService } from '../model/rendered.js';
import { type ConvergeState, isInForce, type ServiceInForce } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';

/**
 * The service with the steps that this attempt may change. A repair changes only the drifted steps and
 * restarts or reloads the process if needed; other differences are left alone.
 */
export function stepsToApply(
  service: RenderedService,
  { rules, journal, host }: Pick<AttemptContext, 'rules' | 'journal' | 'host'>,
): RenderedService {
  if (rules.onlyPrepares)
    return { ...service, steps: service.steps.filter((step) => isPreparation(step, service)) };
  const drifted = rules.isUpdate ? undefined : journal.begin.drifted?.[service.name];
  if (drifted === undefined || !isInForce(service, host.state.current)) return withoutSupplied(service);
  const steps = service.steps.filter(({ id, type }) => type === 'service' || drifted.includes(id));
  return { ...service, steps };
}

/**
 * Services in force that were removed from the manifest or now use another unit, in the order of their
 * removal. They have to stop before others change, to release their ports.
 */
export function servicesToRemove(
  services: readonly RenderedService[],
  state: ConvergeState,
  supervisor: 'systemd' | 'process',
): readonly ServiceInForce[] {
  const isGone = (old: ServiceInForce): boolean => {
    const next = services.find(({ name }) => name === old.name);
    return next === undefined || (supervisor === 'systemd' && old.process.unit !== next.process.unit);
  };
  // Dependent services are removed first, so use the reverse order.
  return state.services.filter(isGone).toReversed();
}
