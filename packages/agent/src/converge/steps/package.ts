import { coded } from '@shoal/common';
import { StepError, TransientError } from '../../host/step-error.js';
import { holds, type StepHandler } from '../context/step-handler.js';
import type { RenderedPackage } from '../model/rendered.js';
import {
  type AptResult,
  apt,
  installWords,
  lacksSource,
  mustSucceed,
  needsUpdate,
  simulate,
  wordOf,
} from './apt.js';
import { undoWaitMs, waitForApt } from './apt-lock.js';
import { chooseSource, type PackageSource, sourceOf } from './controller-source.js';
import { installedVersion } from './installed-version.js';
import { isOffered, keepPackage, type PackageVersion } from './keep-package.js';

export interface PackageUndo {
  readonly name: string;
  /** Version that was installed before; null if none. */
  readonly before: string | null;
  /** Packages that will be newly installed, including dependencies. */
  readonly added: readonly string[];
  /**
   * Other packages that will be replaced, as arguments for apt to restore them: `nginx=1.22`, or the path of
   * a package file. Absent: none.
   */
  readonly replaced?: readonly string[];
}

/** A Debian package is installed (apt). */
export const packageHandler: StepHandler<RenderedPackage, PackageUndo> = {
  async check(step, context) {
    const installed = await installedVersion(step.name, context.ask);
    if (installed !== null && (step.version === undefined || step.version === installed)) return holds;
    const wanted = step.version ?? 'newest';
    return { holds: false, difference: `package ${step.name}: ${installed ?? 'not installed'} -> ${wanted}` };
  },

  async ready(step, context) {
    await waitForApt(context);
    await chooseSource(step, context);
  },

  async prepareUndo(step, context) {
    const before = await installedVersion(step.name, context.ask);
    const source = sourceOf(step, context);
    let simulated = await simulate(step, source.ask);
    if (needsUpdate(simulated)) {
      context.output('the package lists may be outdated; running apt-get update');
      await waitForApt(context);
      await apt(['update'], source.run);
      simulated = await simulate(step, source.ask);
    }
    const replaced: string[] = [];
    for (const old of replacedPackages(simulated.lines)) {
      // An undo must need neither the controller nor sources that may be unreachable.
      const isAvailable = source.kind !== 'controller' && (await isOffered(old, context.ask));
      if (isAvailable) replaced.push(`${old.name}=${old.version}`);
      else replaced.push(await keepPackage(old, context.directory, context.ask));
    }
    const added = addedPackages(simulated.lines, step.name, before);
    return { name: step.name, before, added, ...(replaced.length === 0 ? {} : { replaced }) };
  },

  async apply(step, context) {
    // Removed packages couldn't be restored.
    const command = ['install', '--allow-downgrades', '--no-remove', ...installWords(step)];
    await waitForApt(context);
    const source = sourceOf(step, context);
    let result = await apt(command, source.run);
    let update: AptResult | undefined;
    if (needsUpdate(result)) {
      context.output('the package lists may be outdated; running apt-get update');
      update = await apt(['update'], source.run);
      result = await apt(command, source.run);
    }
    try {
      mustSucceed(result, step, update);
    } catch (error) {
      if (context.packages === undefined || !lacksSource(result)) throw error;
      throw withRemedy(StepError.of(error), step, source);
    }
    return `package ${wordOf(step)} installed`;
  },

  async undo(undo, context) {
    if (undo.before === null) {
      const present: string[] = [];
      for (const name of undo.added) {
        if ((await installedVersion(name, context.ask)) !== null) present.push(name);
      }
      if (present.length === 0) return `package ${undo.name} isn't installed`;
      await waitForApt(context, undoWaitMs);
      mustSucceed(await apt(['remove', ...present], context.run), undo);
      return `package ${undo.name} removed`;
    }
    if ((await installedVersion(undo.name, context.ask)) === undo.before)
      return 'the version was not changed';
    const word = `${undo.name}=${undo.before}`;
    await waitForApt(context, undoWaitMs);
    const { replaced = [word] } = undo;
    mustSucceed(await apt(['install', '--allow-downgrades', ...replaced], context.run), undo);
    return `package ${word} restored`;
  },
};

function withRemedy(error: StepError, step: RenderedPackage, source: PackageSource): StepError {
  const lines = error.output.split('\n');
  if (source.kind === 'host-for-now')
    return new TransientError(coded('controller-packages-unavailable', {}, error), lines);
  const text = coded('can-fetch-package', { name: wordOf(step) }, error);
  return error.transient ? new TransientError(text, lines) : new StepError(text, lines);
}

/** Lines such as `Inst nginx [1.18] (1.22 Debian [amd64])`. */
function replacedPackages(lines: readonly string[]): PackageVersion[] {
  return lines.flatMap((line) => {
    const [, name, version] = /^Inst (\S+) \[([^\]]+)\] \(/.exec(line) ?? [];
    return name === undefined || version === undefined ? [] : [{ name, version }];
  });
}

/** Lines such as `Inst nginx (1.22 Debian [amd64])`; an upgrade has `[old version]` before the bracket. */
function addedPackages(lines: readonly string[], name: string, before: string | null): readonly string[] {
  const added = lines.flatMap((line) => /^Inst (\S+) \(/.exec(line)?.[1] ?? []);
  return added.length === 0 && before === null ? [name] : added;
}
