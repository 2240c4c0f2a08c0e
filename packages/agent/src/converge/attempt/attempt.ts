import { coded, type ServiceEvidence__Output } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { withoutSupplied } from '../certificates/supplied.js';
import { isPreparation } from '../container/preparation.js';
import { Interrupted, Superseded, throwIfStopped } from '../context/signals.js';
import type { StepContext } from '../context/step-handler.js';
import { keepCopies, replacedFiles, replacedWords, replacesStep } from '../existing/replaced-files.js';
import type { Purpose } from '../model/outcome.js';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import { isInForce, isStopped } from '../model/state.js';
import { StepFailed } from '../model/step-failed.js';
import { taskStep } from '../model/task-names.js';
import { portsStep, refuseTakenPorts } from '../ports/taken-ports.js';
import { conflictReport, conflictsStep } from '../render/conflicts.js';
import { requirePackage } from '../steps/package-lookup.js';
import { applyStep, checkStep, prepareStep } from '../steps/run-step.js';
import { notifyingFiles, wantedOf } from '../steps/service-action.js';
import { recordClaims } from '../written/claims.js';
import { keepEdits } from '../written/edits.js';
import type { AttemptContext } from './attempt-context.js';
import type { AttemptRendering } from './attempt-rendering.js';
import { awaitProxy } from './await-proxy.js';
import { forgetIfDrifted } from './forget-if-drifted.js';
import { passGate } from './gate.js';
import { serviceInForce } from './new-state.js';
import { gateStep } from './observe.js';
import { preflight } from './preflight.js';
import { noteOldAnswers } from './rehearse.js';
import { removeService } from './remove-service.js';
import { checkRequirements, type PackageFinding } from './requirements.js';
import { retireTasks } from './retire-tasks.js';
import { retireUnits } from './retire-units.js';
import { runBeforeRollout } from './run-task.js';
import { servicesToApply, servicesToRemove, stepsToApply } from './selection.js';
import { ServiceChange } from './service-change.js';
import { type StepDeps, stepContext } from './step-context.js';
import { staysDown } from './stopped-by-hand.js';
import type { UpdateStages } from './update-stages.js';
import { ValidationCache } from './validation-cache.js';

/**
 * Applies the rendered services to the host: first the preflight of all, then the steps and gate of each
 * service. Throws StepFailed or Superseded (the caller rolls back) or Interrupted (the next agent resumes).
 * Safe to run again with a journal that has entries. Returns what shows that the changes are good.
 */
export async function runAttempt(
  held: AttemptRendering,
  attempt: AttemptContext,
  backgroundUpdates: UpdateStages,
): Promise<ServiceEvidence__Output[]> {
  const { journal, host, progress } = attempt;
  const { begin } = journal;
  const before = host.state.current;
  const removed = servicesToRemove(held.current.services, before, host.supervisor.kind);
  const services = servicesToApply(held.current.services, begin, before);
  const validations = new ValidationCache(host.clock);
  // In side attempts, the failure of one service neither holds up nor undoes the others.
  if (begin.purpose === 'facts' && services.length > 1) backgroundUpdates.factsChanged();

  progress.enter('converging');
  if (begin.purpose === 'manifest') {
    const conflicts = await held.current.conflicts(begin.revision < (before.running?.revision ?? 0));
    for (const service of services) {
      const { problem, warnings } = conflictReport(service.name, conflicts);
      if (problem !== undefined) throw failed(service, conflictsStep, new StepError(problem), attempt);
      for (const warning of warnings) progress.event(service.name, conflictsStep, 'output', warning);
    }
    for (const service of services) await checkPorts(service, services, attempt);
  }
  const unmet = await findUnmet(services, attempt);
  // An old program would reject its files with a less helpful message. But a validation may explain a missing package.
  const outdated = unmet.find(({ installed }) => installed !== null);
  refuse(outdated, attempt);
  for (const service of services) {
    await backgroundUpdates.within(service.name, 'locked', () =>
      runPreflight(stepsToApply(held.latest(service), begin, host.state.current), attempt, validations),
    );
  }
  refuse(unmet[0], attempt);
  if (begin.purpose === 'manifest' && journal.begun().length === 0) {
    for (const service of services) await reportReplaced(service, attempt);
  }
  // A container that replaces a unit gets its image while the unit still serves.
  for (const service of services.filter(({ name }) => removed.some((old) => old.name === name))) {
    await backgroundUpdates.enter(service.name, 'changing');
    const change = new ServiceChange(service, attempt, begin.purpose);
    for (const step of service.steps.filter((one) => isPreparation(one, service))) {
      throwIfStopped(attempt.signals);
      const { digest } = change.service;
      await runStep(step, change, validations);
      if (change.service.digest !== digest) await runStep(step, change, validations);
    }
    if (begin.purpose === 'manifest') await noteOldAnswers(service, attempt);
  }
  for (const service of removed) {
    const isReplaced = held.current.services.some(({ name }) => name === service.name);
    await removeService(service, attempt, isReplaced);
  }
  const evidence: ServiceEvidence__Output[] = [];
  for (const planned of services) {
    await backgroundUpdates.enter(planned.name, 'changing');
    const service = held.latest(planned);
    const change = new ServiceChange(service, attempt, begin.purpose);
    change.followsRestart = isInForce(planned, before) && evidence.some(({ restarted }) => restarted);
    await change.recallRefusal();
    await runService(change, validations).finally(() => change.close());
    if (journal.hasBegun(service.name) || change.wasRefused) evidence.push(change.seen());
    if (planned === services.at(-1)) break;
    await backgroundUpdates.enter(service.name, 'changed');
    // A later service may need this one, through a load balancer on this node.
    attempt.watcher.introduce(serviceInForce(service));
  }
  return evidence;
}

/**
 * Updates a service to changed facts. If it rejects its files, it stays as it is, and that error is returned. Throws like
 * `runAttempt`.
 */
export async function followService(
  service: RenderedService,
  attempt: AttemptContext,
): Promise<StepFailed | undefined> {
  const validations = new ValidationCache(attempt.host.clock);
  try {
    await runPreflight(withoutSupplied(service), attempt, validations);
  } catch (thrown) {
    if (thrown instanceof StepFailed) return thrown;
    throw thrown;
  }
  await runService(new ServiceChange(service, attempt, 'facts'), validations);
  return undefined;
}

/** The same for some steps, which the service's process doesn't notice. */
export async function followSteps(
  steps: readonly RenderedStep[],
  service: RenderedService,
  attempt: AttemptContext,
): Promise<void> {
  for (const step of steps) {
    const context = stepContext(service, step.id, attempt);
    if ((await checkStep(step, context)).holds) continue;
    await beginStep(step, context, attempt);
    attempt.progress.event(service.name, step.id, 'done', await applyStep(step, context));
  }
}

async function runService(change: ServiceChange, validations: ValidationCache): Promise<void> {
  const { service, attempt } = change;
  const { journal, host, signals, backgroundUpdates } = attempt;
  const before = host.state.current;
  const { steps } = backgroundUpdates
    ? stepsToApply(service, journal.begin, before)
    : withoutSupplied(service);
  const failAt = (step: string) => (thrown: unknown) =>
    Promise.reject(failed(service, step, thrown, attempt));
  for (const step of steps) {
    throwIfStopped(signals);
    await runStep(step, change, validations).catch((thrown: unknown) => {
      if (step.type === 'file') throw thrown;
      change.tolerate(step.id, thrown);
    });
    if (change.service !== service) return runService(change, validations);
    // Its version may have been unknown until now, or an earlier step has installed it.
    if (change.purpose === 'manifest' && step.type === 'package' && step.minVersion !== undefined)
      await requirePackage(step, stepContext(service, step.id, attempt)).catch(failAt(step.id));
    backgroundUpdates?.passed(service.name, step);
    if (change.purpose === 'manifest') await awaitProxy(step, service, attempt).catch(failAt(step.id));
    const task = service.tasks?.find(({ name }) => taskStep(name) === step.id);
    if (task && change.purpose === 'manifest') await runBeforeRollout(task, change).catch(failAt(step.id));
  }
  if (change.purpose === 'manifest') {
    await retireTasks(service, attempt).catch(failAt('task'));
    await retireUnits(service, attempt).catch(failAt('remove'));
  }
  const changed = steps.filter(({ id }) => journal.hasBegun(service.name, id));
  const isChanged = journal.hasBegun(service.name) || !isInForce(service, before) || change.wasRefused;
  // Such files can't harm the process. If it is unhealthy, its gate would hold up all changes of members on this node.
  const isUnnoticed = change.purpose === 'facts' && changed.length > 0 && changed.every(isQuietFile);
  if (isChanged && (change.isLeftDown || isStopped(service.name, before)))
    attempt.progress.event(service.name, 'health', 'output', 'not checked, because it is stopped');
  // A rescued service may only be healthy once its peers have their certificates.
  else if (isChanged && !isUnnoticed && !change.isRescue)
    await gate(change).catch((thrown: unknown) => change.tolerate('health', thrown));
  await change.over();
}

function isQuietFile(step: RenderedStep): boolean {
  return step.type === 'file' && step.notify === null;
}

async function checkPorts(
  service: RenderedService,
  services: readonly RenderedService[],
  attempt: AttemptContext,
): Promise<void> {
  throwIfStopped(attempt.signals);
  try {
    await refuseTakenPorts(service, services, attempt.host.state.current, attempt.host);
  } catch (thrown) {
    throw failed(service, portsStep, thrown, attempt);
  }
}

/** A resumed attempt has already passed this check. */
async function findUnmet(
  services: readonly RenderedService[],
  { journal, host, signals }: AttemptContext,
): Promise<PackageFinding[]> {
  if (journal.begin.purpose !== 'manifest' || journal.begun().length > 0) return [];
  const signal = AbortSignal.any([signals.ending, signals.superseded]);
  const findings = await checkRequirements(services, host, { signal, isDryRun: false });
  return findings.filter(({ isCertain }) => isCertain);
}

function refuse(finding: PackageFinding | undefined, attempt: AttemptContext): void {
  if (finding) throw failed(finding.service, finding.step.id, new StepError(finding.message), attempt);
}

/** Reports the configuration that the service replaces, and backs up files that would be overwritten. */
async function reportReplaced(service: RenderedService, attempt: AttemptContext): Promise<void> {
  throwIfStopped(attempt.signals);
  try {
    const replaced = await replacedFiles(service, attempt.host.state.current, attempt.host);
    if (replaced === undefined) return;
    await keepCopies(replaced);
    attempt.progress.event(service.name, replacesStep, 'output', replacedWords(replaced));
  } catch (thrown) {
    throw failed(service, replacesStep, thrown, attempt);
  }
}

async function runPreflight(
  service: RenderedService,
  attempt: StepDeps,
  validations: ValidationCache,
): Promise<void> {
  throwIfStopped(attempt.signals);
  const context = stepContext(service, 'preflight', attempt);
  const refused = (step: string, line: string) => attempt.progress.event(service.name, step, 'output', line);
  try {
    validations.good(service, await preflight('staged', { ...context, refused }, context));
  } catch (thrown) {
    throw failed(service, 'preflight', thrown, attempt);
  }
}

/** Checks, applies and verifies a step. Applies nothing if `change.service` gets other members while it waits. */
async function runStep(
  step: RenderedStep,
  change: ServiceChange,
  validations: ValidationCache,
): Promise<void> {
  const { service, attempt, purpose } = change;
  const { journal, host, signals, progress, watcher } = attempt;
  const context = stepContext(service, step.id, attempt);
  try {
    await recordClaims(service.name, [step], host);
    const before = await checkStep(step, context);
    if (before.holds || isSkipped(step, purpose) || (await leavesDown(step, change, context))) {
      if (purpose === 'manifest') progress.event(service.name, step.id, 'unchanged', '');
      return;
    }
    await forgetIfDrifted(step, service.name, host.state);
    if (!journal.hasBegun(service.name, step.id)) await change.getReady(step, context);
    await change.before(step).catch((thrown: unknown) => change.tolerate(step.id, thrown));
    if (change.refresh()) return;
    progress.event(service.name, step.id, 'started', before.difference);
    await beginStep(step, context, attempt);
    if (step.type === 'service') watcher.changing(service.name);
    const isJudged = validations.isFresh(service, step.id, journal);
    const signal = canEndHalfway(step)
      ? AbortSignal.any([context.signal, signals.superseded])
      : context.signal;
    const text = await applyStep(step, { ...context, signal, isJudged });
    await verify(step, service, attempt);
    progress.event(service.name, step.id, 'done', text);
  } catch (thrown) {
    if (canEndHalfway(step) && signals.superseded.aborted) throw new Superseded();
    throw failed(service, step.id, thrown, attempt);
  }
}

/** Records how to undo a step, once. */
async function beginStep(
  step: RenderedStep,
  context: StepContext,
  { journal, host, progress }: StepDeps,
): Promise<void> {
  const service = context.service.name;
  const { id, type, timeoutMs } = step;
  if (journal.hasBegun(service, id)) return;
  for (const text of await keepEdits(step, service, host)) progress.event(service, id, 'warning', text);
  const undo = await prepareStep(step, context);
  const limit = timeoutMs === undefined ? {} : { timeoutMs };
  await journal.append({ kind: 'begin', service, step: id, type, undo, ...limit });
}

/** Whether to skip a step, because it would start what somebody has stopped on the host. */
async function leavesDown(step: RenderedStep, change: ServiceChange, context: StepContext): Promise<boolean> {
  const { service, purpose, attempt } = change;
  const { name, process } = service;
  if (step.type === 'unit') return staysDown(name, step.unit, purpose, attempt);
  if (step.type !== 'service' || !(await staysDown(name, process.unit, purpose, attempt))) return false;
  change.isLeftDown = true;
  // It reads these files when it is started.
  await context.saveApplied(wantedOf(process, notifyingFiles(service), context.supervisor.kind));
  return true;
}

/**
 * Steps that can be undone without a trace stop as soon as another manifest is requested. All others run to
 * their end.
 */
function canEndHalfway(step: RenderedStep): boolean {
  const { type } = step;
  if (type === 'exec') return step.isPreparation === true && step.undo !== undefined;
  return type === 'download' || type === 'archive' || type === 'image' || type === 'unit';
}

/**
 * Waits, and commands without a check, only run for a new manifest, not for changed members or drift.
 * Otherwise an unreachable database would keep a dead member in a load balancer's pool.
 */
function isSkipped(step: RenderedStep, purpose: Purpose): boolean {
  if (purpose === 'manifest') return false;
  return step.type === 'wait' || (step.type === 'exec' && step.check === undefined);
}

async function verify(step: RenderedStep, service: RenderedService, attempt: StepDeps): Promise<void> {
  if (step.type === 'exec' && step.check === undefined) return;
  // Needs a new context: the old one still has what the process ran with before.
  const after = await checkStep(step, stepContext(service, step.id, attempt));
  if (after.holds) return;
  const { supervisor } = attempt.host;
  if (
    step.type === 'service' &&
    !isStopped(service.name, attempt.host.state.current) &&
    (await supervisor.status(service.process)).state !== 'running'
  )
    throw new StepError(coded('process-ended-at-start', {}), await supervisor.lastOutput(service.process));
  throw new StepError(coded('still-differs', { detail: after.difference }));
}

async function gate(change: ServiceChange): Promise<void> {
  const { service, attempt } = change;
  if (attempt.backgroundUpdates) attempt.progress.enter('gating');
  attempt.watcher.changing(service.name);
  let step = 'health';
  try {
    const healthySince = await passGate(gatedService(change), attempt, change);
    step = gateStep;
    await change.passed(healthySince);
  } catch (thrown) {
    throw failed(service, step, thrown, attempt);
  }
  if (attempt.backgroundUpdates) attempt.progress.enter('converging');
}

/** A load balancer that took new members without a reload needs only one good check. Other nodes' drains wait for it. */
function gatedService({ service, purpose, attempt }: ServiceChange): RenderedService {
  const { name, health, asks } = service;
  const isPoolUpdate = purpose === 'facts' && asks !== undefined && !attempt.journal.hasBegunProcess(name);
  return isPoolUpdate && health ? { ...service, health: { ...health, healthyForMs: 0 } } : service;
}

/** If the agent itself ended the command, the step hasn't failed. */
function failed(
  service: RenderedService,
  step: string,
  thrown: unknown,
  { signals, progress }: Pick<AttemptContext, 'signals' | 'progress'>,
): Error {
  if (thrown instanceof Interrupted || signals.ending.aborted) return new Interrupted();
  if (thrown instanceof Superseded) return thrown;
  const error = StepFailed.of(service.name, step, thrown);
  progress.event(error.failure.service, error.failure.step, 'failed', error.message);
  return error;
}
