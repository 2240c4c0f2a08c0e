import type { ProcessSpec } from '../../supervise/supervisor.js';
import type { HostAccess } from '../context/host-access.js';
import type { NotifyingFiles, RenderedDrain, RenderedService, RenderedStep } from '../model/rendered.js';
import { hasNewPrimary, isStopped } from '../model/state.js';
import { decideAction, notifyingFiles, type OperatorCommand, wantedOf } from '../steps/service-action.js';

/** What predicting the effect of a change on a service's process needs. */
export interface FutureService {
  readonly name: string;
  readonly process: ProcessSpec;
  /** The files that the process should run with. */
  readonly files: NotifyingFiles;
  readonly drain?: RenderedDrain | undefined;
  readonly asked?: OperatorCommand;
  /** The main port on which it should listen. */
  readonly port?: number | undefined;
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
async function interrupts(
  service: FutureService,
  step: RenderedStep | undefined,
  host: Pick<HostAccess, 'state' | 'supervisor'>,
): Promise<boolean> {
  const { restarts, needsDrain } = await predict(service, step, host);
  return restarts || needsDrain;
}

/**
 * Whether a service can take an update while another change of it waits. A restart needs no drain and no turn if the
 * service is new, or can't serve without it. `isObserved`: its traffic is being judged.
 */
export async function fitsInPlace(
  service: RenderedService,
  host: HostAccess,
  isObserved = false,
): Promise<boolean> {
  const state = host.state.current;
  const asked = isStopped(service.name, state) ? 'stop' : undefined;
  const isUrgent = hasNewPrimary(service, state) && service.drain?.handOver === undefined;
  const isNew = state.services.every(({ name }) => name !== service.name);
  if ((isUrgent || isNew) && !isObserved && asked === undefined) return true;
  return !(await interrupts({ ...service, files: notifyingFiles(service), asked }, undefined, host));
}

/** In which way a step interrupts a service, if at all. */
export async function predict(
  { name, process, files, drain, asked }: FutureService,
  step: RenderedStep | undefined,
  { state, supervisor }: Pick<HostAccess, 'state' | 'supervisor'>,
): Promise<Record<'restarts' | 'needsDrain', boolean>> {
  const status = await supervisor.status(process);
  if (status.state !== 'running') return { restarts: false, needsDrain: false };
  const wanted = wantedOf(process, files, supervisor.kind);
  const { action } = decideAction(true, state.current.applied[name], wanted, asked);
  const canReload = status.canReload ?? process.reloadSignal !== undefined;
  const isReplaced = action === 'restart' || action === 'stop' || (action === 'reload' && !canReload);
  const restarts = isReplaced || (step !== undefined && mayRestart(step, process));
  return { restarts, needsDrain: drain !== undefined && (restarts || drain.on === 'change') };
}

function mayRestart(step: RenderedStep, process: ProcessSpec): boolean {
  if (step.type === 'package') return true;
  return step.type === 'unit' && step.unit === process.unit && step.state !== undefined;
}
