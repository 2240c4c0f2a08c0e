import { mkdir, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { syncDirectory } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import { showUnit } from '../../supervise/systemctl.js';
import { holds, mustRun, type StepHandler } from '../context/step-handler.js';
import { removeIfEmpty, statOf } from '../files/disk.js';
import { contentDifference } from '../files/file-difference.js';
import { ownershipDifference, setOwnership } from '../files/ownership.js';
import type { Replacement } from '../files/replace.js';
import { forgetReplacement, prepareReplacement, stagedPath, undoReplacement } from '../files/replace.js';
import { writeStaged } from '../files/write-staged.js';
import type { RenderedDropin, RenderedFile } from '../model/rendered.js';

/** What undoing a drop-in step needs. */
export interface DropinUndo {
  readonly file: Replacement;
  /** Whether the unit's drop-in directory was created. */
  readonly madeDirectory: boolean;
}

/** A drop-in of a systemd unit has this text, and systemd has loaded it. */
export const dropinHandler: StepHandler<RenderedDropin, DropinUndo> = {
  async check(step, context) {
    const file = fileOf(step);
    const stat = await statOf(step.path);
    const content = await contentDifference(file, stat, context.service.confidential);
    if (content !== '') return { holds: false, difference: content };
    const permissions = stat === undefined ? '' : ownershipDifference(stat, file.mode, { uid: -1, gid: -1 });
    if (permissions !== '') return { holds: false, difference: `${step.path}: ${permissions}` };
    const { found, needsDaemonReload } = await showUnit(context.ask, step.unit);
    if (!found || !needsDaemonReload) return holds;
    return { holds: false, difference: `systemd hasn't loaded ${step.path}` };
  },

  async prepareUndo({ path }, context) {
    const madeDirectory = (await statOf(dirname(path))) === undefined;
    return { file: await prepareReplacement(path, context.directory), madeDirectory };
  },

  async apply({ path, content, unit }, context) {
    const directory = dirname(path);
    if ((await statOf(directory)) === undefined) {
      await mkdir(directory);
      await setOwnership(directory, 0o755, { uid: -1, gid: -1 });
    }
    const staged = stagedPath(path);
    await writeStaged(staged, content, { mode: 0o644, owner: { uid: -1, gid: -1 } });
    await rename(staged, path);
    await syncDirectory(directory);
    await readUnits(context.run);
    return `${path} written, systemd loaded it for ${unit}`;
  },

  async undo({ file, madeDirectory }, context) {
    const text =
      (await statOf(dirname(file.path))) === undefined ? 'nothing was written' : await undoReplacement(file);
    if (madeDirectory) await removeIfEmpty(dirname(file.path));
    await readUnits(context.run);
    return text;
  },

  forget: ({ file }) => forgetReplacement(file),
};

function fileOf({ id, path, content }: RenderedDropin): RenderedFile {
  return { type: 'file', id, path, content, mode: 0o644, notify: null };
}

async function readUnits(run: RunCommand): Promise<void> {
  await mustRun(run, ['systemctl', 'daemon-reload'], { timeoutMs: 60_000 });
}
