import { readlink, rename, rm, symlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { coded, syncDirectory } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { holds, type StepHandler } from '../context/step-handler.js';
import { statOf } from '../files/disk.js';
import type { Replacement } from '../files/replace.js';
import {
  forgetReplacement,
  needDirectory,
  prepareReplacement,
  stagedPath,
  undoReplacement,
} from '../files/replace.js';
import type { RenderedLink } from '../model/rendered.js';

/** A symbolic link points to its target, which needn't exist. */
export const linkHandler: StepHandler<RenderedLink, Replacement> = {
  async check({ path, target }) {
    const stat = await statOf(path);
    if (stat === undefined) return { holds: false, difference: `new link ${path} -> ${target}` };
    if (stat.isSymbolicLink()) {
      const found = await readlink(path);
      return found === target ? holds : { holds: false, difference: `link ${path}: ${found} -> ${target}` };
    }
    if (!stat.isFile()) throw new StepError(coded('not-a-link', { path }));
    return { holds: false, difference: `${path} is a file, expected a link to ${target}` };
  },

  prepareUndo: (step, context) => prepareReplacement(step.path, context.directory),

  async apply({ path, target }) {
    await needDirectory(path);
    const staged = stagedPath(path);
    await rm(staged, { force: true });
    await symlink(target, staged);
    await rename(staged, path);
    await syncDirectory(dirname(path));
    return `${path} now points to ${target}`;
  },

  undo: undoReplacement,
  forget: forgetReplacement,
};
