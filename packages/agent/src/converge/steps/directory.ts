import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { coded } from '@shoal/common';
import { restoreLabels } from '../../host/selinux.js';
import { StepError } from '../../host/step-error.js';
import { holds, type StepHandler } from '../context/step-handler.js';
import { removeIfEmpty, statOf } from '../files/disk.js';
import { lookUp, lookUpEarly, octal, ownershipDifference, setOwnership } from '../files/ownership.js';
import type { RenderedDirectory } from '../model/rendered.js';

export interface DirectoryUndo {
  readonly path: string;
  /** Directories to create, the outermost first. */
  readonly missing: readonly string[];
  /** The earlier permissions if the directory exists. */
  readonly before?: { readonly mode: number; readonly uid: number; readonly gid: number };
}

/** A directory exists with these permissions. */
export const directoryHandler: StepHandler<RenderedDirectory, DirectoryUndo> = {
  async check(step, context) {
    const stat = await statOf(step.path);
    if (stat === undefined) {
      return { holds: false, difference: `new directory ${step.path}, mode ${octal(step.mode)}` };
    }
    if (!stat.isDirectory()) throw new StepError(coded('not-a-directory', { path: step.path }));
    const difference = ownershipDifference(stat, step.mode, await lookUpEarly(step, context));
    return difference === '' ? holds : { holds: false, difference: `${step.path}: ${difference}` };
  },

  async prepareUndo(step) {
    const stat = await statOf(step.path);
    if (stat !== undefined) {
      const before = { mode: stat.mode & 0o7777, uid: stat.uid, gid: stat.gid };
      return { path: step.path, missing: [], before };
    }
    const missing: string[] = [];
    for (let path = step.path; (await statOf(path)) === undefined; path = dirname(path))
      missing.unshift(path);
    return { path: step.path, missing };
  },

  async apply(step, context) {
    const wanted = await lookUp(step, context.ask);
    for (const path of await missingFrom(step.path)) {
      await mkdir(path);
      // Parent directories get the usual mode even if the agent's umask is stricter.
      await setOwnership(path, 0o755, { uid: -1, gid: -1 });
      await restoreLabels([path], context.run);
    }
    await setOwnership(step.path, step.mode, wanted);
    return `${step.path} is ready`;
  },

  async undo(undo) {
    if (undo.before !== undefined) {
      await setOwnership(undo.path, undo.before.mode, undo.before);
      return `permissions of ${undo.path} restored`;
    }
    for (const path of undo.missing.toReversed()) await removeIfEmpty(path);
    return `${undo.path} removed if it was empty`;
  },
};

/** Directories of the path that don't exist, the outermost first. */
async function missingFrom(path: string): Promise<readonly string[]> {
  const missing: string[] = [];
  for (let at = path; (await statOf(at)) === undefined; at = dirname(at)) missing.unshift(at);
  return missing;
}
