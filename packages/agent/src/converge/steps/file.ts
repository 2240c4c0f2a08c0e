import { rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { coded, syncDirectory } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { reloadUnits } from '../../supervise/systemd-supervisor.js';
import { holds, type StepContext, type StepHandler } from '../context/step-handler.js';
import { statOf } from '../files/disk.js';
import { contentDifference } from '../files/file-difference.js';
import { lookUp, lookUpEarly, ownershipDifference } from '../files/ownership.js';
import type { Replacement } from '../files/replace.js';
import { forgetReplacement, needDirectory, prepareReplacement, undoReplacement } from '../files/replace.js';
import type { RenderedFile } from '../model/rendered.js';
import { filesOf, stage, unstage, validateFile } from './staging.js';

/** What undoing a file step needs. `isLoaded`: see the function of that name. */
export type FileUndo = Replacement & { readonly isLoaded?: true };

/** Whether systemd may have the file's present content in memory. It reads new files by itself. */
async function isLoaded({ path }: RenderedFile, { supervisor }: StepContext): Promise<boolean> {
  const isUnit = path.startsWith('/etc/systemd/system/') && supervisor.kind === 'systemd';
  return isUnit && (await statOf(path)) !== undefined;
}

/** A file has this text. */
export const fileHandler: StepHandler<RenderedFile, FileUndo> = {
  async check(step, context) {
    const stat = await statOf(step.path);
    const content = await contentDifference(step, stat, context.service.confidential);
    if (stat === undefined || stat.isSymbolicLink()) return { holds: false, difference: content };
    const ownership = ownershipDifference(stat, step.mode, await lookUpEarly(step, context));
    if (content === '' && ownership === '') return holds;
    const permissions = ownership === '' ? '' : `${step.path}: ${ownership}`;
    return { holds: false, difference: [permissions, content].filter(Boolean).join('\n') };
  },

  async prepareUndo(step, context) {
    const replacement = await prepareReplacement(step.path, context.directory);
    return (await isLoaded(step, context)) ? { ...replacement, isLoaded: true } : replacement;
  },

  async apply(step, context) {
    await needDirectory(step.path);
    const wasLoaded = await isLoaded(step, context);
    const staged = await stage(step, 'staged', context, () => lookUp(step, context.ask));
    try {
      const validated = context.isJudged === true || (await validateWithLater(step, staged, context));
      if (!validated) throw new StepError(coded('validator-missing', { path: step.path }));
      await rename(staged, step.path);
    } finally {
      await unstage([staged]);
    }
    await syncDirectory(dirname(step.path));
    if (wasLoaded) await reloadUnits(context.run);
    return `${step.path} written`;
  },

  async undo(undo, context) {
    const text = await undoReplacement(undo);
    if (undo.isLoaded) await reloadUnits(context.run);
    return text;
  },

  forget: forgetReplacement,
};

/**
 * Validates a staged file together with the new content of the later files that its command names. Their
 * former content may not fit the new one.
 */
async function validateWithLater(step: RenderedFile, path: string, context: StepContext): Promise<boolean> {
  const files = filesOf(context.service);
  const command = step.validate?.words.join(' ') ?? '';
  const later: Record<string, string> = {};
  try {
    for (const other of files.slice(files.findIndex(({ id }) => id === step.id) + 1)) {
      if (!command.includes(`files.${other.id}.staged`)) continue;
      if ((await fileHandler.check(other, context)).holds) continue;
      later[other.id] = await stage(other, 'staged', context, () => lookUpEarly(other, context));
    }
    return await validateFile(context.service, step, { ...later, [step.id]: path }, context);
  } finally {
    await unstage(Object.values(later));
  }
}
