import { restoreLabels } from '../../host/selinux.js';
import type { StepCheck, StepContext, UndoContext } from '../context/step-handler.js';
import { refuseUnsafePaths } from '../files/safe-path.js';
import type { RenderedStep } from '../model/rendered.js';
import { handlerOf, type UndoRecord } from './index.js';
import { withTimeout } from './timeout.js';

/**
 * Checks whether a step is applied, within its time limit. Rejects with a StepError, also for an unsafe path.
 */
export async function checkStep(step: RenderedStep, context: StepContext): Promise<StepCheck> {
  await refuseUnsafePaths(step, context.guard);
  return withTimeout(step.timeoutMs, context, (limited) => handlerOf(step.type).check(step, limited));
}

/** Waits until a step can start, within its time limit. Nothing is changed yet. */
export async function readyStep(step: RenderedStep, context: StepContext): Promise<void> {
  await withTimeout(step.timeoutMs, context, async (limited) => handlerOf(step.type).ready?.(step, limited));
}

/** Collects what undoing a step will need. */
export function prepareStep(step: RenderedStep, context: StepContext): Promise<UndoRecord> {
  return withTimeout(step.timeoutMs, context, (limited) => handlerOf(step.type).prepareUndo(step, limited));
}

/** Applies a step within its time limit. Resolves with what was done. */
export function applyStep(step: RenderedStep, context: StepContext): Promise<string> {
  return withTimeout(step.timeoutMs, context, async (limited) => {
    const done = await handlerOf(step.type).apply(step, limited);
    if ('path' in step) await restoreLabels([step.path], limited.run, { recursive: step.type === 'archive' });
    return done;
  });
}

/** Undoes a step within its time limit. Resolves with what was done. */
export function undoStep(
  begun: { readonly type: RenderedStep['type']; readonly undo: UndoRecord; readonly timeoutMs?: number },
  context: UndoContext,
): Promise<string> {
  return withTimeout(begun.timeoutMs, context, (limited) => handlerOf(begun.type).undo(begun.undo, limited));
}
