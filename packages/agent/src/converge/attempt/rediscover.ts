import { showActivity } from '../../supervise/systemctl.js';
import type { HostAccess } from '../context/host-access.js';
import { statOf } from '../files/disk.js';
import type { NotifyingFiles, RenderedService } from '../model/rendered.js';
import { type Applied, isStopped, type ServiceInForce } from '../model/state.js';
import { checkStep } from '../steps/run-step.js';
import { notifyingFiles, wantedOf } from '../steps/service-action.js';
import type { AttemptContext } from './attempt-context.js';
import { serviceInForce } from './new-state.js';
import { stepContext } from './step-context.js';

/** How exactly the start of a process is known, in milliseconds. */
const startToleranceMs = 1000;

/**
 * After the state was lost, records the services that are already on the host. Otherwise the attempt would treat them
 * as new: restart them, run their migrations, start stopped ones, and remove them in a rollback.
 */
export async function rediscoverServices(
  rendered: readonly RenderedService[],
  attempt: AttemptContext,
): Promise<void> {
  const { host, watcher, drains } = attempt;
  const { state, supervisor } = host;
  const { recalled } = state.current;
  if (recalled === undefined) return;
  const services: ServiceInForce[] = [];
  const stopped: string[] = [];
  const applied: Record<string, Applied> = {};
  for (const service of rendered) {
    const { name, process } = service;
    const found = serviceInForce(service);
    const status = found.supervised ? await supervisor.status(process) : undefined;
    const differing = await differingFiles(service, attempt);
    if (status?.state === 'running')
      applied[name] = wantedOf(process, await filesReadAt(status.startedAt ?? 0, service), supervisor.kind);
    else if (status !== undefined && (await wasStopped(service, host))) stopped.push(name);
    else if (differing.length > 0 && recalled.every((one) => one.service !== name)) continue;
    services.push(differing.length === 0 ? found : otherVersion(found, differing));
  }
  drains.stop(stopped);
  await watcher.watch(services);
  await state.update({ services, applied, stopped, recalled: undefined });
}

async function differingFiles(service: RenderedService, attempt: AttemptContext): Promise<string[]> {
  const paths: string[] = [];
  for (const step of service.steps.filter((one) => 'notify' in one)) {
    const check = await checkStep(step, stepContext(service, step.id, attempt)).catch(() => undefined);
    if (!check?.holds) paths.push(step.path);
  }
  return paths;
}

/** A version's files are only complete after its migrations, so the controller is asked whether those have run. */
function otherVersion(service: ServiceInForce, differing: readonly string[]): ServiceInForce {
  const files = Object.entries(service.files).map(([path, file]) => [
    path,
    differing.includes(path) ? { ...file, digest: '' } : file,
  ]);
  return { ...service, digest: '', tasks: [], files: Object.fromEntries(files) };
}

/** Leaves out files that were replaced after the start. `forgetIfDrifted` handles those with other content. */
async function filesReadAt(startedAt: number, service: RenderedService): Promise<NotifyingFiles> {
  const files = { ...notifyingFiles(service) };
  for (const step of service.steps) {
    // These also change in ways that the process needn't read.
    if (
      !('notify' in step) ||
      step.type === 'archive' ||
      (step.type === 'file' && step.essential !== undefined)
    )
      continue;
    if (((await statOf(step.path))?.mtimeMs ?? 0) > startedAt + startToleranceMs) delete files[step.path];
  }
  return files;
}

/** A unit that has crashed is `failed`, not `inactive`. */
async function wasStopped(
  { name, process }: RenderedService,
  { state, supervisor, run }: HostAccess,
): Promise<boolean> {
  if (isStopped(name, state.current)) return true;
  if (supervisor.kind !== 'systemd' || process.unit === undefined) return false;
  const { found, active } = await showActivity(run, process.unit);
  return found && active === 'inactive';
}
