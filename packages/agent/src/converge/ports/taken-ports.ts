import { coded, type ListeningPort, portsClash } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import type { ProcessSpec, Supervisor } from '../../supervise/supervisor.js';
import { socketUnits } from '../../supervise/systemctl.js';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import { type ConvergeState, isInForce } from '../model/state.js';
import { otherHolder, type PortHolder } from './port-holder.js';
import { unbindablePort } from './unbindable.js';

/** Name of the port check in events, failures and dry runs. */
export const portsStep = 'ports';

/** What distinguishing a service's processes from others needs. */
export interface PortContext {
  readonly run: RunCommand;
  readonly supervisor: Supervisor;
}

/** A service whose ports are checked. */
export interface PortUser {
  readonly name: string;
  readonly process: ProcessSpec;
  readonly ports?: readonly ListeningPort[];
  readonly steps?: readonly RenderedStep[];
  /** In place of `steps`, for a service in force. */
  readonly units?: readonly string[];
  readonly drain?: RenderedService['drain'];
}

/**
 * Throws a StepError if a service that will change needs a port that another service of the manifest also
 * needs, that another process uses, or whose address the host lacks. `services`: all of the node, in the order
 * of their changes.
 */
export async function refuseTakenPorts(
  service: RenderedService,
  services: readonly RenderedService[],
  state: ConvergeState,
  context: PortContext,
): Promise<void> {
  if (service.ports === undefined || isInForce(service, state)) return;
  const missing = await unbindablePort(service, services, state);
  if (missing !== undefined)
    throw new StepError(coded('port-address-missing', { port: portName(missing), address: missing.address }));
  const earlier = services.slice(
    0,
    services.findIndex(({ name }) => name === service.name),
  );
  for (const port of service.ports) {
    const rival = earlier.find(({ ports = [] }) => ports.some((other) => portsClash(port, other)));
    if (rival !== undefined) {
      throw new StepError(
        coded('port-needed-twice', { port: portName(port), other: rival.name, service: service.name }),
      );
    }
    const holder = await foreignHolder(service, port, context);
    if (holder === undefined) continue;
    const owner = await serviceOf(holder, state, context);
    if (owner === undefined) throw new StepError(coded('port-in-use', { detail: inUse(port, holder) }));
    if (isFreedBefore(owner, service, earlier, services, state)) continue;
    throw new StepError(
      coded('port-still-in-use', {
        port: portName(port),
        other: owner,
        process: processWords(holder),
        service: service.name,
      }),
    );
  }
}

/**
 * Throws a StepError if another process uses a port of a running service: the answers there aren't the
 * service's.
 */
export async function refuseForeignAnswers(service: PortUser, context: PortContext): Promise<void> {
  for (const port of service.ports ?? []) {
    const holder = await foreignHolder(service, port, context);
    if (holder !== undefined) throw new StepError(coded('port-in-use', { detail: inUse(port, holder) }));
  }
}

function portName({ protocol, port }: ListeningPort): string {
  return `${protocol === 'udp' ? 'UDP port' : 'Port'} ${port}`;
}

function processWords({ name, pid }: PortHolder): string {
  return pid === null ? name : `${name}, pid ${pid}`;
}

function inUse(port: ListeningPort, { name, pid }: PortHolder): string {
  const who = pid === null ? name : `${name} (pid ${pid})`;
  return `${portName(port)} is in use by ${who}. Choose another port, or stop that service.`;
}

/**
 * Removed services and those with a new unit are stopped before others change. An earlier service that
 * changes may also release its port.
 */
function isFreedBefore(
  owner: string,
  service: RenderedService,
  earlier: readonly RenderedService[],
  services: readonly RenderedService[],
  state: ConvergeState,
): boolean {
  const next = services.find(({ name }) => name === owner);
  return next === undefined || next === service || (earlier.includes(next) && !isInForce(next, state));
}

/** The process that uses a service's port, if it isn't the service's own. */
async function foreignHolder(
  service: PortUser,
  port: ListeningPort,
  { run, supervisor }: PortContext,
): Promise<PortHolder | undefined> {
  const own = processesOf(service, supervisor);
  const holder = await otherHolder(port, (pid) => isOneOf(own, pid, supervisor));
  // Only root can see whose socket it is. If the service is running, the port is probably its own.
  if (holder?.pid === null) return (await runs(own, supervisor)) ? undefined : holder;
  if (holder?.pid !== 1 || supervisor.kind !== 'systemd') return holder;
  // systemd may listen for a service that it starts on the first connection.
  const sockets = (await socketUnits(run)).filter(({ listen }) => listen.endsWith(`:${port.port}`));
  const isOwn = sockets.some(({ unit, activates }) =>
    own.some((process) => [unit, ...activates].includes(process.unit ?? '')),
  );
  return isOwn ? undefined : { ...holder, name: sockets[0]?.unit ?? holder.name };
}

/** The service's own process and, with systemd, those of units that it starts. */
function processesOf(service: PortUser, { kind }: Supervisor): readonly ProcessSpec[] {
  const { process, steps = [], drain } = service;
  if (kind === 'process') return [process];
  const units = service.units ?? steps.flatMap((step) => (step.type === 'unit' ? [step.unit] : []));
  const all = new Set([process.unit ?? [], units, drain?.surge?.unit ?? []].flat());
  return [...all].map((unit) => ({ ...process, unit }));
}

async function isOneOf(specs: readonly ProcessSpec[], pid: number, supervisor: Supervisor): Promise<boolean> {
  for (const spec of specs) if (await supervisor.owns(spec, pid)) return true;
  return false;
}

async function runs(specs: readonly ProcessSpec[], supervisor: Supervisor): Promise<boolean> {
  for (const spec of specs) if ((await supervisor.status(spec)).pid !== null) return true;
  return false;
}

/** The service in force that a process belongs to; undefined if none. */
async function serviceOf(
  { pid }: PortHolder,
  { services }: ConvergeState,
  { supervisor }: PortContext,
): Promise<string | undefined> {
  for (const service of services) {
    if (pid !== null && (await isOneOf(processesOf(service, supervisor), pid, supervisor)))
      return service.name;
  }
  return undefined;
}
