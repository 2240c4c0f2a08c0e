import type { ProcessSpec } from '../../supervise/supervisor.js';
import type { HostAccess } from '../context/host-access.js';
import type { NotifyingFiles, RenderedDrain, RenderedStep } from '../model/rendered.js';
import { decideAction, type OperatorCommand, wantedOf } from '../steps/service-action.js';

/** What predicting the effect of a change on a service's process needs. */
export interface FutureService {
  readonly name: string;
  readonly process: ProcessSpec;
  /** The files that the process should run with. */
  readonly files: NotifyingFiles;
  readonly drain: RenderedDrain;
  readonly asked?: OperatorCommand;
}

/**
 * Whether a step (undefined: the whole change), or the restart that it causes, interrupts a running service.
 * Packages and unit steps may restart it themselves. A service that isn't running has no requests to lose.
 */
export async function isDisruptive(
  service: FutureService,
  step: RenderedStep | undefined,
  host: Pick<HostAccess, 'state' | 'supervisor'>,
): Promise<boolean> {
  const known = host.state.current.services.find(({ name }) => name === service.name);
  return known?.supervised === true && interrupts(service, step, host);
}

/** The same, also for a service that isn't in force yet. */
export async function interrupts(
  service: FutureService,
  step: RenderedStep | undefined,
  { state, supervisor }: Pick<HostAccess, 'state' | 'supervisor'>,
): Promise<boolean> {
  const status = await supervisor.status(service.process);
  if (status.state !== 'running') return false;
  if (service.drain.on === 'change' || (step !== undefined && mayRestart(step, service.process))) return true;
  const wanted = wantedOf(service.process, service.files, supervisor.kind);
  const { action } = decideAction(true, state.current.applied[service.name], wanted, service.asked);
  const canReload = status.canReload ?? service.process.reloadSignal !== undefined;
  return action === 'restart' || action === 'stop' || (action === 'reload' && !canReload);
}

function mayRestart(step: RenderedStep, process: ProcessSpec): boolean {
  if (step.type === 'package') return true;
  return step.type === 'unit' && step.unit === process.unit && step.state !== undefined;
}
