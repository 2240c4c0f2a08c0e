import { randomUUID } from 'node:crypto';
import { mkdir, rename, rm, stat, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { coded, listed, syncDirectory } from '@shoal/common';
import { isWithin } from '../../host/is-within.js';
import { restoreLabels } from '../../host/selinux.js';
import { StepError } from '../../host/step-error.js';
import { ConfigFiles } from '../adopt/config-files.js';
import { carriedPaths, describeChange, type FileChange, fileChanges } from '../adopt/file-changes.js';
import { keepOriginal } from '../adopt/keep-original.js';
import { programs, type RunningUnit, runningUnit } from '../adopt/running-unit.js';
import { holds, type StepContext, type StepHandler } from '../context/step-handler.js';
import {
  forgetReplacement,
  prepareReplacement,
  type Replacement,
  stagedPath,
  undoReplacement,
} from '../files/replace.js';
import { writeStaged } from '../files/write-staged.js';
import type { AdoptedFile, RenderedAdopted } from '../model/rendered.js';
import { unstage } from './staging.js';

/** The files that the step replaced, added or removed. */
export interface AdoptedUndo {
  readonly replacements: readonly Replacement[];
}

const mostDescribed = 10;

/** The files of an adopted program are as the spec carries them. They change together. */
export const adoptedHandler: StepHandler<RenderedAdopted, AdoptedUndo> = {
  async check(step, { applied }) {
    const changes = await fileChanges(step, applied);
    if (changes.length === 0) return holds;
    const texts = await Promise.all(changes.slice(0, mostDescribed).map(describeChange));
    if (changes.length > mostDescribed) texts.push(`and ${changes.length - mostDescribed} more`);
    return { holds: false, difference: texts.join('\n') };
  },

  async prepareUndo(step, { applied, directory }) {
    const changes = await fileChanges(step, applied);
    return {
      replacements: await Promise.all(changes.map(({ path }) => prepareReplacement(path, directory))),
    };
  },

  async apply(step, context) {
    const changes = await fileChanges(step, context.applied);
    await keepOriginals(changes, context);
    for (const { path, wanted } of changes) {
      if (wanted === undefined) await rm(path, { force: true });
      else {
        await mkdir(dirname(path), { recursive: true, mode: 0o755 });
        await stage(wanted, stagedPath(path));
        await rename(stagedPath(path), path);
        await restoreLabels([path], context.run);
      }
      await syncDirectory(dirname(path));
    }
    await (await unitOf(step, context))?.validate('the new configuration');
    return `${listed(
      changes.map(({ path }) => path),
      5,
    )} changed`;
  },

  async undo({ replacements }) {
    const texts: string[] = [];
    for (const replacement of replacements) texts.push(await undoReplacement(replacement));
    return listed(texts, 5);
  },

  async forget({ replacements }) {
    for (const replacement of replacements) await forgetReplacement(replacement);
  },
};

/** Checks the step before anything is changed. Throws a StepError. */
export async function preflightAdopted(step: RenderedAdopted, context: StepContext): Promise<void> {
  if (context.supervisor.kind !== 'systemd') throw new StepError(coded('adopted-needs-systemd', {}));
  const changes = await fileChanges(step, context.applied);
  const running = await unitOf(step, context);
  if (running === undefined && context.applied === undefined) {
    throw new StepError(
      coded('adopted-not-running', {
        unit: context.service.process.unit ?? context.service.name,
        program: step.program,
      }),
    );
  }
  await refuseForeignPaths(step, carriedPaths(context.applied), running);
  if (running !== undefined && changes.length > 0) await validateEdits(changes, running, context);
}

function unitOf(
  { program }: RenderedAdopted,
  { service, ask }: StepContext,
): Promise<RunningUnit | undefined> {
  return runningUnit(program, service.process.unit ?? '', ask);
}

/** Saves the files that the spec didn't carry before, because no revision can bring them back. */
async function keepOriginals(
  changes: readonly FileChange[],
  { applied, guard, output }: StepContext,
): Promise<void> {
  const carried = new Set(carriedPaths(applied));
  for (const { path, found } of changes) {
    if (found !== undefined && !carried.has(path))
      output(`A copy of ${path} is kept as ${await keepOriginal(found, guard.own)}`);
  }
}

/** A file keeps its owner. A new one gets the owner of its directory. */
async function stage(file: AdoptedFile, staged: string): Promise<void> {
  await rm(staged, { force: true });
  if ('link' in file) return symlink(file.link, staged);
  const owner = await stat(file.path).catch(() => stat(dirname(file.path)));
  await writeStaged(staged, Buffer.from(file.content, file.encoding), { mode: file.mode, owner });
}

/** Files must be in the program's own directories, so that a wrong path can't replace another program's file. */
async function refuseForeignPaths(
  { program, files }: RenderedAdopted,
  carried: readonly string[],
  running: RunningUnit | undefined,
): Promise<void> {
  const foreignTo = (known: readonly string[]) => {
    // Directories such as /etc belong to many programs.
    const own = [
      `/etc/${program}`,
      ...known.map((path) => (dirname(dirname(path)) === '/' ? path : dirname(path))),
    ];
    return files.find(({ path }) => !own.some((directory) => isWithin(path, directory)));
  };
  if (foreignTo(carried) === undefined) return;
  const read = new ConfigFiles();
  if (running !== undefined) await programs[program].read(running, read);
  const foreign = foreignTo([...carried, ...read.all.map(({ path }) => path)]);
  if (foreign !== undefined)
    throw new StepError(coded('adopted-file-outside', { path: foreign.path, program }));
}

const mountAndRun =
  'while [ "$1" != -- ]; do mount --bind "$1" "$2" || exit 0; shift 2; done; shift; exec "$@"';

/**
 * Files include each other by absolute paths, so the check runs in a mount namespace with the new files in their
 * places. That needs existing files and the right to mount. Otherwise only `apply` checks them.
 */
async function validateEdits(
  changes: readonly FileChange[],
  running: RunningUnit,
  { ask }: StepContext,
): Promise<void> {
  const edits = changes.flatMap(({ path, found, wanted }) =>
    found && wanted && 'content' in found && 'content' in wanted
      ? [{ wanted, staged: join(dirname(path), `.shoal-check.${randomUUID()}`) }]
      : [],
  );
  if (edits.length < changes.length) return;
  if ((await ask(['unshare', '--mount', 'true'], { timeoutMs: 10_000 })).code !== 0) return;
  try {
    for (const { wanted, staged } of edits) await stage(wanted, staged);
    const mounts = edits.flatMap(({ wanted, staged }) => [staged, wanted.path]);
    await running.validate('the new configuration', [
      'unshare',
      '--mount',
      'sh',
      '-c',
      mountAndRun,
      'sh',
      ...mounts,
      '--',
    ]);
  } finally {
    await unstage(edits.map(({ staged }) => staged));
  }
}
