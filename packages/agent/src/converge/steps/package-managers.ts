import type { StepHandler } from '../context/step-handler.js';
import type { RenderedPackage } from '../model/rendered.js';
import { type DnfUndo, dnfPackageHandler } from './dnf-package.js';
import { type PackageUndo, packageHandler } from './package.js';

const handlerFor = ({ manager }: RenderedPackage) => (manager === 'dnf' ? dnfPackageHandler : packageHandler);

/** A package is installed, by apt or dnf. */
export const anyPackageHandler: StepHandler<RenderedPackage, PackageUndo | DnfUndo> = {
  check: (step, context) => handlerFor(step).check(step, context),
  ready: async (step, context) => handlerFor(step).ready?.(step, context),
  prepareUndo: (step, context) => handlerFor(step).prepareUndo(step, context),
  apply: (step, context) => handlerFor(step).apply(step, context),
  undo: (undo, context) =>
    'manager' in undo ? dnfPackageHandler.undo(undo, context) : packageHandler.undo(undo, context),
};
