import { isStopped, type ServiceInForce, setApplied } from '../model/state.js';
import type { ServiceUndo } from '../steps/service.js';
import { decideAction, wantedOf } from '../steps/service-action.js';
import type { AttemptContext } from './attempt-context.js';
import { handOver } from './hand-over.js';
import type { BegunStep } from './journal.js';
import { staysDown } from './stopped-by-hand.js';

/** A new service may already have a part in what its peers do. */
export async function handOverIfNew({ service, undo }: BegunStep, attempt: AttemptContext): Promise<void> {
  const { state, supervisor } = attempt.host;
  const begun = undo as ServiceUndo;
  if (begun.handOver === undefined || state.current.services.some(({ name }) => name === service)) return;
  if ((await supervisor.status(begun.process)).state === 'stopped') return;
  await handOver(service, begun, 'removal', attempt);
}

/** Stops a process that wasn't in force before its files are removed. An adopted one keeps running. */
export async function stopIfNew(begun: BegunStep, { host, drains }: AttemptContext): Promise<void> {
  const { state, supervisor } = host;
  const { process } = begun.undo as ServiceUndo;
  const old = state.current.services.find((service) => service.name === begun.service);
  const sameUnit = supervisor.kind === 'process' || old?.process.unit === process.unit;
  if (old?.supervised && sameUnit) return;
  // Load balancers may have used it while its traffic was watched.
  if (old === undefined && !process.adopted) drains.begin(begun.service);
  if (!process.adopted) await supervisor.stop(process);
  await state.remember(setApplied(begun.service, undefined));
}

/** After a failed takeover that replaced files, the process has to load the host's own files again. */
export async function reloadIfOverwritten(
  begun: BegunStep,
  { host, journal }: AttemptContext,
): Promise<void> {
  if (host.state.current.services.some(({ name }) => name === begun.service)) return;
  if (journal.begun().some(({ service, type }) => service === begun.service && type === 'adopted')) {
    await host.supervisor.reload((begun.undo as ServiceUndo).process);
  }
}

type RestoreAction = ReturnType<typeof decideAction>['action'] | 'stop';

export function restoreWords(action: RestoreAction): string {
  if (action === 'stop') return 'the process stays stopped';
  if (action === 'none') return 'the process still runs with the previous files';
  return `${action}: the process runs with the previous files again`;
}

/** Makes the process run with its old files, which are back. `hasRestarted`: it may have read the attempt's. */
export async function restoreProcess(
  service: ServiceInForce,
  attempt: AttemptContext,
  hasRestarted: boolean,
): Promise<RestoreAction> {
  const { journal, host } = attempt;
  const { state, supervisor } = host;
  if (isStopped(service.name, state.current)) {
    await supervisor.stop(service.process);
    return 'stop';
  }
  const removed = journal.removing().some(({ name }) => name === service.name);
  const asked = journal.hasBegunProcess(service.name);
  const running = (await supervisor.status(service.process)).state === 'running';
  // The attempt never reached the service step, so a running process still has the old files.
  if (running && !asked && !removed && !hasRestarted) return 'none';
  const wanted = wantedOf(service.process, service.files, supervisor.kind);
  const isUnitChanged = journal
    .processSteps()
    .some(({ undo }) => (undo as ServiceUndo).process.unit === service.process.unit);
  // A released process was never touched.
  const applied =
    removed && service.process.adopted && !isUnitChanged ? wanted : state.current.applied[service.name];
  let action: RestoreAction = 'stop';
  if (!(await staysDown(service.name, service.process.unit, attempt))) {
    const status = await supervisor.status(service.process);
    ({ action } = decideAction(status.state === 'running', applied, wanted));
    if (action !== 'none') await supervisor[action](service.process);
  }
  await state.remember(setApplied(service.name, wanted));
  return action;
}
