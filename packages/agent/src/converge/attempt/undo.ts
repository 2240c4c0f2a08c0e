import { usualStopMs } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { ProcessSpec, Supervisor } from '../../supervise/supervisor.js';
import type { HostAccess } from '../context/host-access.js';
import { Interrupted } from '../context/signals.js';
import type { Applied, Failure, ServiceInForce } from '../model/state.js';
import { isStopped, setApplied } from '../model/state.js';
import { StepFailed, withFailedRollback } from '../model/step-failed.js';
import { undoStep } from '../steps/run-step.js';
import type { ServiceUndo } from '../steps/service.js';
import { decideAction, wantedOf } from '../steps/service-action.js';
import type { AttemptContext } from './attempt-context.js';
import { endSurge, undrainService } from './drain.js';
import { forgetIfRestarted } from './forget-if-drifted.js';
import { passGate } from './gate.js';
import { guardRollback } from './guard-rollback.js';
import { handOver } from './hand-over.js';
import type { BegunStep, Journal } from './journal.js';
import { undoContext } from './step-context.js';
import { staysDown } from './stopped-by-hand.js';
import { hasPhase } from './triggers.js';
import { type RestoredService, verifyRollback } from './verify-rollback.js';

/**
 * Rolls back an attempt: drains services that must restart, stops processes of new services, undoes steps in
 * reverse order, then restores the old processes and releases them once healthy. An error in one part doesn't
 * stop the others. Resolves with the failure to report. Safe to repeat after an interruption.
 *
 * With `replaced`, it then calls `verifyRollback`, and can throw Interrupted.
 */
export async function undoAttempt(
  failure: Failure,
  attempt: AttemptContext,
  replaced?: AbortSignal,
): Promise<Failure> {
  const { journal, host, progress, workers } = attempt;
  progress.enter('undoing');
  const problems: StepFailed['failure'][] = [];
  const failed = (service: string, step: string, thrown: unknown): void => {
    const problem = new StepFailed(service, step, thrown).failure;
    const { message, output } = problem;
    problems.push(problem);
    progress.event(service, step, 'failed', `rollback failed: ${message}${output && `\n${output}`}`);
  };
  /** Reports the text that `act` resolves with, or its error. */
  const tried = async (service: string, step: string, act: () => Promise<unknown>) => {
    const text = await act().catch((thrown: unknown) => failed(service, step, thrown));
    if (typeof text === 'string') progress.event(service, step, 'undone', text);
  };
  if (journal.failure() === undefined) {
    await tried(failure.service, failure.step, () => journal.append({ kind: 'undoing', failure }));
  }
  if (journal.begin.service === undefined) await attempt.calls.restore(workers.names);
  // A copy that has taken over serves until the instance is back.
  const endSurges = async (): Promise<void> => {
    for (const { service } of journal.surges())
      if (!journal.draining().includes(service))
        await tried(service, 'surge', () => endSurge(service, attempt));
  };
  await endSurges();
  const restarted = new Set<string>();
  for (const service of touchedInForce(journal, host)) {
    if (await forgetIfRestarted(service, journal, host).catch(() => false)) restarted.add(service.name);
    await tried(service.name, 'availability', () =>
      guardRollback(service, attempt, (step, thrown) => failed(service.name, step, thrown)),
    );
  }
  const stopNew = async (begun: BegunStep): Promise<void> => {
    await tried(begun.service, 'hand-over', () => handOverIfNew(begun, attempt));
    await tried(begun.service, begun.step, () => stopIfNew(begun, attempt));
  };
  // Changed load balancers can't follow the members until they are restored. So long stops come before or after.
  const slow = serviceSteps(journal).filter(({ undo }) => stopsSlowly(undo as ServiceUndo));
  for (const begun of slow) {
    await workers.lock(begun.service);
    await stopNew(begun);
  }
  for (const name of workers.names) {
    if (journal.hasTouched(name) || workers.isJoined(name)) await workers.lock(name);
    if (!journal.hasTouched(name)) workers.unlock(name, 'old');
  }
  for (const begun of serviceSteps(journal))
    if (!stopsSlowly(begun.undo as ServiceUndo)) await stopNew(begun);
  for (const begun of journal.begun().toReversed()) {
    if (begun.type === 'service' || journal.wasUndone(begun)) continue;
    await tried(begun.service, begun.step, () => undoBegun(begun, attempt));
  }
  const slowLast = touchedInForce(journal, host).toSorted(
    (a, b) => Number(stopsSlowly(a)) - Number(stopsSlowly(b)),
  );
  const restored: RestoredService[] = [];
  for (const service of slowLast) {
    let action: RestoreAction | undefined;
    await tried(service.name, 'service', async () => {
      action = await restoreProcess(service, attempt, restarted.has(service.name));
      return restoreWords(action);
    });
    await tried(service.name, 'drain', async () => {
      const gated = action === 'reload' ? afterReload(service) : service;
      const gate = await releaseService(gated, attempt);
      if (gate instanceof StepError && replaced === undefined)
        progress.event(service.name, 'health', 'output', `with the previous files: ${gate.message}`);
      // An agent before this one may have restored the process a moment ago.
      const isReloaded = action !== 'none' || journal.timesResumed() > 0;
      if (action !== undefined && action !== 'stop') restored.push({ service: gated, isReloaded, gate });
    });
    workers.unlock(service.name, 'old');
  }
  for (const begun of serviceSteps(journal)) {
    await tried(begun.service, begun.step, () => reloadIfOverwritten(begun, attempt));
  }
  for (const service of journal.draining()) await undrainService(service, attempt);
  await endSurges();
  const rollbackFailure = replaced && (await verifyRollback(restored, attempt, replaced));
  const lastingSteps = journal.lastingSteps();
  if (problems.length === 0)
    return {
      ...failure,
      undone: true,
      ...(rollbackFailure && { rollbackFailure }),
      ...(lastingSteps.length > 0 && { lastingSteps }),
    };
  return withFailedRollback(failure, problems, rollbackFailure);
}

/** If requests can take the place of `healthyFor`, they have already proved the previous files. */
function afterReload(service: ServiceInForce): ServiceInForce {
  const { health } = service;
  return health?.provedByTraffic ? { ...service, health: { ...health, healthyForMs: 0 } } : service;
}

function stopsSlowly({ process }: { readonly process: ProcessSpec }): boolean {
  return process.stopTimeoutMs > usualStopMs;
}

function serviceSteps(journal: Journal): readonly BegunStep[] {
  return journal.begun().filter((begun) => begun.type === 'service');
}

/** A new service may already have a part in what its peers do. */
async function handOverIfNew({ service, undo }: BegunStep, attempt: AttemptContext): Promise<void> {
  const { state, supervisor } = attempt.host;
  const begun = undo as ServiceUndo;
  if (begun.handOver === undefined || state.current.services.some(({ name }) => name === service)) return;
  if ((await supervisor.status(begun.process)).state === 'stopped') return;
  await handOver(service, begun, 'removal', attempt);
}

/** Stops a process that wasn't in force before its files are removed. An adopted one keeps running. */
async function stopIfNew(begun: BegunStep, { host, drains }: AttemptContext): Promise<void> {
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
async function reloadIfOverwritten(begun: BegunStep, { host, journal }: AttemptContext): Promise<void> {
  if (host.state.current.services.some(({ name }) => name === begun.service)) return;
  if (journal.begun().some(({ service, type }) => service === begun.service && type === 'adopted')) {
    await host.supervisor.reload((begun.undo as ServiceUndo).process);
  }
}

async function undoBegun(begun: BegunStep, attempt: AttemptContext): Promise<string> {
  const text = await attempt.locks.forStep(begun.type, () =>
    undoStep(begun, undoContext(begun.service, begun.step, attempt)),
  );
  // Without this entry the next agent undoes the step again, which is safe. A full disk must not stop the
  // rollback.
  const { service, step } = begun;
  await attempt.journal.append({ kind: 'undone', service, step }).catch(() => {});
  return text;
}

/** Services in force that the attempt changed or removed. */
function touchedInForce(journal: Journal, { state }: HostAccess): readonly ServiceInForce[] {
  return state.current.services.filter(({ name, supervised }) => supervised && journal.hasTouched(name));
}

/**
 * Releases the service once its old process is healthy. If it stays unhealthy, load balancers notice that
 * themselves.
 */
async function releaseService(
  service: ServiceInForce,
  attempt: AttemptContext,
): Promise<RestoredService['gate']> {
  const isOut =
    attempt.journal.draining().includes(service.name) || attempt.drains.phases.isHeld(service.name);
  if (!isOut || !hasPhase(attempt.trigger, 'release')) return undefined;
  let gate: RestoredService['gate'];
  try {
    if (!isStopped(service.name, attempt.host.state.current)) await passGate(service, attempt);
    gate = 'passed';
  } catch (thrown) {
    if (!(thrown instanceof Interrupted)) gate = StepError.of(thrown);
  }
  await undrainService(service.name, attempt);
  return gate;
}

type RestoreAction = ReturnType<typeof decideAction>['action'] | 'stop';

function restoreWords(action: RestoreAction): string {
  if (action === 'stop') return 'the process stays stopped';
  if (action === 'none') return 'the process still runs with the previous files';
  return `${action}: the process runs with the previous files again`;
}

async function restoreProcess(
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
  // A released process was never touched.
  const applied =
    removed && service.process.adopted && !isUnitChanged(service, journal)
      ? wanted
      : state.current.applied[service.name];
  const isDown = await staysDown(service.name, service.process.unit, attempt);
  const action = isDown ? 'stop' : await restoreTo(service, wanted, applied, supervisor);
  await state.remember(setApplied(service.name, wanted));
  return action;
}

function isUnitChanged({ process }: ServiceInForce, journal: Journal): boolean {
  return serviceSteps(journal).some(({ undo }) => (undo as ServiceUndo).process.unit === process.unit);
}

async function restoreTo(
  service: ServiceInForce,
  wanted: Applied,
  applied: Applied | undefined,
  supervisor: Supervisor,
): Promise<RestoreAction> {
  const status = await supervisor.status(service.process);
  const { action } = decideAction(status.state === 'running', applied, wanted);
  if (action !== 'none') await supervisor[action](service.process);
  return action;
}
