import { coded } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { StepContext } from '../context/step-handler.js';
import { lookUpEarly } from '../files/ownership.js';
import { refuseUnsafePaths } from '../files/safe-path.js';
import { pemFaultsIn } from '../follow/certificate-fault.js';
import type { RenderedFile, RenderedService, RenderedStep, StagedPaths } from '../model/rendered.js';
import { StepFailed } from '../model/step-failed.js';
import { preflightAdopted } from '../steps/adopted.js';
import { checkStep } from '../steps/run-step.js';
import { filesOf, stage, unstage, validateFile } from '../steps/staging.js';

/** What a preflight works with. */
export type PreflightContext = Pick<StepContext, 'ask' | 'service' | 'supervisor' | 'directory'> & {
  /** Receives the output of a program that rejects a file. */
  readonly refused: (step: string, line: string) => void;
};

/**
 * Checks a service before anything is changed. Unsafe paths are rejected. All files that would change are
 * staged next to their targets and then validated together, so each validation sees the staged copies of the
 * others. The copies are deleted afterwards. If a validating program isn't installed yet, the file step
 * validates the file later. Resolves with the ids of steps whose files are valid. Throws StepFailed.
 */
export async function preflight(
  purpose: 'staged' | 'check',
  context: PreflightContext,
  checks: StepContext,
): Promise<readonly string[]> {
  const { service } = context;
  const staged: Record<string, string> = {};
  const changed: RenderedFile[] = [];
  for (const step of service.steps) {
    await attributed(service, step, () => refuseUnsafePaths(step, checks.guard));
    if (step.type === 'adopted') await attributed(service, step, () => preflightAdopted(step, checks));
  }
  try {
    for (const step of filesOf(service)) {
      await attributed(service, step, async () => {
        if ((await checkStep(step, checks)).holds) return;
        changed.push(step);
        const owner = () => lookUpEarly(step, context);
        staged[step.id] = await stage(step, purpose, context, owner);
      });
    }
    const good: string[] = [];
    for (const step of changed) {
      if (await attributed(service, step, () => validate(step, staged, context))) good.push(step.id);
    }
    return good;
  } finally {
    await unstage(Object.values(staged));
  }
}

/** False: there is no validation, or its program isn't installed yet. */
async function validate(
  step: RenderedFile,
  staged: StagedPaths,
  context: PreflightContext,
): Promise<boolean> {
  if (step.validate === undefined) return false;
  try {
    return await validateFile(context.service, step, staged, {
      run: context.ask,
      output: (line) => context.refused(step.id, line),
    });
  } catch (thrown) {
    const error = StepError.of(thrown);
    const faults = await pemFaultsIn(error.output, context.service.follows);
    if (faults.length === 0) throw thrown;
    throw new StepError(
      coded('certificate-invalid', { detail: faults.join('. ') }, error),
      error.output.split('\n'),
    );
  }
}

async function attributed<T>(
  service: RenderedService,
  step: RenderedStep,
  act: () => Promise<T>,
): Promise<T> {
  try {
    return await act();
  } catch (thrown) {
    throw StepFailed.of(service.name, step.id, thrown);
  }
}
