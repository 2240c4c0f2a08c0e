import { coded } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { StepContext } from '../context/step-handler.js';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import { isStopped } from '../model/state.js';
import { applyStep, checkStep, prepareStep } from '../steps/run-step.js';
import { keepEdits } from '../written/edits.js';
import type { AttemptContext } from './attempt-context.js';
import type { StepDeps } from './step-context.js';
import { stepContext } from './step-context.js';
import type { ValidationCache } from './validation-cache.js';

/** Journals, applies and verifies a step that differs from the host. */
export async function changeHost(
  step: RenderedStep,
  service: RenderedService,
  attempt: AttemptContext,
  validations: ValidationCache,
): Promise<void> {
  const { rules, journal, signals, progress, watcher, locks, host, scope } = attempt;
  const isNew = !scope.isRollback && !host.state.current.services.some(({ name }) => name === service.name);
  if (service.occupant) await host.cover?.(service.occupant, isNew);
  const context = stepContext(service, step.id, attempt);
  const signal = canEndHalfway(step) ? AbortSignal.any([context.signal, signals.superseded]) : context.signal;
  const apply = async (): Promise<string> => {
    await beginStep(step, context, attempt);
    if (step.type === 'service') watcher.changing(service.name);
    return applyStep(step, { ...context, signal, isJudged: validations.isFresh(service, step.id, journal) });
  };
  const needsSlot = rules.needsSlot === true && !attempt.drains.phases.isHeld(service.name);
  const text = await locks.forStep(step.type, apply, { needsSlot, signals });
  await verify(step, service, attempt);
  progress.event(service.name, step.id, 'done', text);
}

/** Applies steps that the service's process doesn't notice. */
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

/**
 * Steps that can be undone without a trace stop as soon as another manifest is requested. All others run to
 * their end.
 */
export function canEndHalfway(step: RenderedStep): boolean {
  const { type } = step;
  if (type === 'exec') return step.isPreparation === true && step.undo !== undefined;
  return type === 'download' || type === 'archive' || type === 'image' || type === 'unit';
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
