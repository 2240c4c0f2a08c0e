import { holds, type StepContext, type StepHandler } from '../context/step-handler.js';
import type { RenderedPackage } from '../model/rendered.js';
import { type DnfUndo, dnfPackageHandler } from './dnf-package.js';
import { type PackageUndo, packageHandler } from './package.js';
import { requirePackage, unmetRequirement } from './package-lookup.js';
import { type AnyPackageUndo, withUnitControl } from './package-units.js';
import { namesOf } from './package-verdict.js';

const handlerFor = ({ manager }: RenderedPackage) => (manager === 'dnf' ? dnfPackageHandler : packageHandler);

const installer: StepHandler<RenderedPackage, PackageUndo | DnfUndo> = {
  async check(step, context) {
    if (step.alternatives === undefined) return handlerFor(step).check(step, context);
    const unmet = await unmetRequirement(step, context);
    if (unmet === undefined) return holds;
    const change = `${unmet.installed ?? 'not installed'} -> ${step.version ?? 'newest'}`;
    return { holds: false, difference: `package ${namesOf(step).join(' or ')}: ${change}` };
  },
  async ready(step, context) {
    // Earlier steps may have changed the sources since the attempt checked its requirements.
    if (!step.alternatives && (step.minVersion || step.hint)) await requirePackage(step, context);
    await handlerFor(step).ready?.(await chosen(step, context), context);
  },
  prepareUndo: async (step, context) => handlerFor(step).prepareUndo(await chosen(step, context), context),
  apply: async (step, context) => handlerFor(step).apply(await chosen(step, context), context),
  undo: (undo, context) =>
    'manager' in undo ? dnfPackageHandler.undo(undo, context) : packageHandler.undo(undo, context),
};

/** A package is installed, by apt or dnf. */
export const anyPackageHandler: StepHandler<RenderedPackage, AnyPackageUndo> = withUnitControl(installer);

/** The step for the first of its packages that the host can install, in an allowed version. */
async function chosen(step: RenderedPackage, context: StepContext): Promise<RenderedPackage> {
  return (step.alternatives ?? step.belowVersion) ? requirePackage(step, context) : step;
}
