import type { ServiceEvidence__Output } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { withoutSupplied } from '../certificates/supplied.js';
import { isPreparation } from '../container/preparation.js';
import { Interrupted, Superseded, throwIfStopped } from '../context/signals.js';
import { keepCopies, replacedFiles, replacedWords, replacesStep } from '../existing/replaced-files.js';
import type { Purpose } from '../model/outcome.js';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import { type ConvergeState, isInForce, isStopped } from '../model/state.js';
import { StepFailed } from '../model/step-failed.js';
import { taskStep } from '../model/task-names.js';
import { portsStep, refuseTakenPorts } from '../ports/taken-ports.js';
import { conflictReport, conflictsStep } from '../render/conflicts.js';
import { applyStep, checkStep, prepareStep } from '../steps/run-step.js';
import { notifyingFiles } from '../steps/service-action.js';
import { recordClaims } from '../written/claims.js';
import { keepEdits } from '../written/edits.js';
import type { AttemptContext } from './attempt-context.js';
import { awaitProxy } from './await-proxy.js';
import { disturbs } from './disturbs.js';
import { forgetIfDrifted } from './forget-if-drifted.js';
import { passGate } from './gate.js';
import { getReady } from './get-ready.js';
import type { HeldRendering } from './held-rendering.js';
import { Judgments } from './judgments.js';
import { serviceInForce } from './new-state.js';
import { gateStep } from './observe.js';
import { preflight } from './preflight.js';
import { noteOldAnswers } from './rehearse.js';
import { removeService } from './remove-service.js';
import { retireTasks } from './retire-tasks.js';
import { retireUnits } from './retire-units.js';
import { runBeforeRollout } from './run-task.js';
import { servicesToApply, servicesToRemove, stepsToApply } from './selection.js';
import { ServiceChange } from './service-change.js';
import { type StepParts, stepContext } from './step-context.js';

/**
 * Applies the rendered services to the host: first the preflight of all, then the steps and gate of each
 * service. Throws StepFailed or Superseded (the caller rolls back) or Interrupted (the next agent resumes).
 * Safe to run again with a journal that has entries. Returns what shows that the changes are good.
 */
export async function runAttempt(
  held: HeldRendering,
  attempt: AttemptContext,
): Promise<ServiceEvidence__Output[]> {
  const { journal, host, progress } = attempt;
  const { begin } = journal;
  const before = host.state.current;
  const removed = servicesToRemove(held.current.services, before, host.supervisor.kind);
  const services = servicesToApply(held.current.services, begin, before);
  const judgments = new Judgments(host.clock);
  const meanwhile = (changing: string) => followMembers(changing, held, attempt);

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
  for (const service of services) {
    await runPreflight(stepsToApply(service, begin, before), attempt, judgments);
  }
  if (begin.purpose === 'manifest' && journal.begun().length === 0) {
    for (const service of services) await reportReplaced(service, attempt);
  }
  // A container that replaces a unit gets its image while the unit still serves.
  for (const service of services.filter(({ name }) => removed.some((old) => old.name === name))) {
    const change = new ServiceChange(service, attempt, begin.purpose, meanwhile);
    for (const step of service.steps.filter((one) => isPreparation(one, service))) {
      throwIfStopped(attempt.signals);
      await runStep(step, change, judgments);
    }
    if (begin.purpose === 'manifest') await noteOldAnswers(service, attempt);
  }
  for (const service of removed) {
    const isReplaced = held.current.services.some(({ name }) => name === service.name);
    await removeService(service, attempt, meanwhile, isReplaced);
  }
  const evidence: ServiceEvidence__Output[] = [];
  for (const planned of services) {
    const service = held.latest(planned);
    const change = new ServiceChange(service, attempt, begin.purpose, meanwhile);
    change.followsRestart = isInForce(planned, before) && evidence.some(({ restarted }) => restarted);
    await runService(change, before, judgments).finally(() => change.close());
    if (journal.hasBegun(service.name)) evidence.push(change.seen());
    held.settled(service.name);
    // A later service may need this one, through a load balancer on this node.
    if (planned !== services.at(-1)) attempt.watcher.introduce(serviceInForce(service));
  }
  return evidence;
}

/**
 * Updates services that depend on the members while another service is being changed: a load balancer on this
 * node has to learn that the service is drained. A service that fails its own check stays as it is; the
 * rendering after the attempt reports why.
 */
async function followMembers(changing: string, held: HeldRendering, attempt: AttemptContext): Promise<void> {
  if (held.current.services.every(({ name }) => name === changing)) return;
  const before = attempt.host.state.current;
  const fresh = await held.renderAgain();
  if (fresh === undefined) return;
  const judgments = new Judgments(attempt.host.clock);
  for (const service of held.followers(fresh, changing, before)) {
    if (await needsDrain(service, attempt)) continue;
    try {
      await runPreflight(withoutSupplied(service), attempt, judgments);
    } catch (thrown) {
      if (thrown instanceof Interrupted || thrown instanceof Superseded) throw thrown;
      continue;
    }
    await runService(new ServiceChange(service, attempt, 'facts'), before, judgments);
    held.follow(fresh, service);
  }
}

/** Whether updating the service to the current members would drain it. That waits until the attempt has ended. */
async function needsDrain(service: RenderedService, { host }: AttemptContext): Promise<boolean> {
  const { name, process, drain } = service;
  if (drain === undefined) return false;
  return disturbs({ name, process, drain, files: notifyingFiles(service) }, undefined, host);
}

async function runService(change: ServiceChange, before: ConvergeState, judgments: Judgments): Promise<void> {
  const { service, attempt } = change;
  const { journal, signals } = attempt;
  const { steps } = stepsToApply(service, journal.begin, before);
  const failAt = (step: string) => (thrown: unknown) =>
    Promise.reject(failed(service, step, thrown, attempt));
  for (const step of steps) {
    throwIfStopped(signals);
    await runStep(step, change, judgments).catch((thrown: unknown) => {
      if (step.type === 'file') throw thrown;
      change.tolerate(step.id, thrown);
    });
    if (change.purpose === 'manifest') await awaitProxy(step, service, attempt).catch(failAt(step.id));
    const task = service.tasks?.find(({ name }) => taskStep(name) === step.id);
    if (task && change.purpose === 'manifest') await runBeforeRollout(task, change).catch(failAt(step.id));
  }
  if (change.purpose === 'manifest') {
    await retireTasks(service, attempt).catch(failAt('task'));
    await retireUnits(service, attempt).catch(failAt('remove'));
  }
  const changed = steps.filter(({ id }) => journal.hasBegun(service.name, id));
  const isChanged = journal.hasBegun(service.name) || !isInForce(service, before);
  // Such files can't harm the process. If it is unhealthy, its gate would hold up all changes of members on this node.
  const isUnnoticed = change.purpose === 'facts' && changed.length > 0 && changed.every(isQuietFile);
  if (isChanged && isStopped(service.name, before))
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
  attempt: StepParts,
  judgments: Judgments,
): Promise<void> {
  throwIfStopped(attempt.signals);
  const context = stepContext(service, 'preflight', attempt);
  const refused = (step: string, line: string) => attempt.progress.event(service.name, step, 'output', line);
  try {
    judgments.good(service.name, await preflight('staged', { ...context, refused }, context));
  } catch (thrown) {
    throw failed(service, 'preflight', thrown, attempt);
  }
}

/** Checks, applies and verifies a step. The journal records it if it changes anything. */
async function runStep(step: RenderedStep, change: ServiceChange, judgments: Judgments): Promise<void> {
  const { service, attempt, purpose } = change;
  const { journal, host, signals, progress, watcher } = attempt;
  const context = stepContext(service, step.id, attempt);
  try {
    await recordClaims(service.name, [step], host);
    const before = await checkStep(step, context);
    if (before.holds || isSkipped(step, purpose)) {
      if (purpose === 'manifest') progress.event(service.name, step.id, 'unchanged', '');
      return;
    }
    await forgetIfDrifted(step, service.name, host.state);
    if (!journal.hasBegun(service.name, step.id)) await getReady(step, change, context);
    await change.before(step).catch((thrown: unknown) => change.tolerate(step.id, thrown));
    progress.event(service.name, step.id, 'started', before.difference);
    if (!journal.hasBegun(service.name, step.id)) {
      for (const text of await keepEdits(step, service.name, host))
        progress.event(service.name, step.id, 'warning', text);
      const undo = await prepareStep(step, context);
      const { id, type, timeoutMs } = step;
      const limit = timeoutMs === undefined ? {} : { timeoutMs };
      await journal.append({ kind: 'begin', service: service.name, step: id, type, undo, ...limit });
    }
    if (step.type === 'service') watcher.changing(service.name);
    const isJudged = judgments.isFresh(service.name, step.id, journal);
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

/**
 * Steps that can be undone without a trace stop as soon as another manifest is requested. All others run to
 * their end.
 */
function canEndHalfway({ type }: RenderedStep): boolean {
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

async function verify(step: RenderedStep, service: RenderedService, attempt: StepParts): Promise<void> {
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
    throw new StepError(
      'the process ended right after its start',
      await supervisor.lastOutput(service.process),
    );
  throw new StepError(`the step was applied, but its check still finds a difference: ${after.difference}`);
}

async function gate(change: ServiceChange): Promise<void> {
  const { service, attempt } = change;
  attempt.progress.enter('gating');
  attempt.watcher.changing(service.name);
  let step = 'health';
  try {
    const healthySince = await passGate(service, attempt, change);
    step = gateStep;
    await change.passed(healthySince);
  } catch (thrown) {
    throw failed(service, step, thrown, attempt);
  }
  attempt.progress.enter('converging');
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
