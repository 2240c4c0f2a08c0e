import { readFile, readlink } from 'node:fs/promises';
import { sha256 } from '@shoal/common';
import { digestOfFile, fileAt } from '../adopt/config-files.js';
import { withoutLauncher } from '../container/image-volumes.js';
import type { HostAccess } from '../context/host-access.js';
import { checksumOf } from '../files/checksum.js';
import type { RenderedStep } from '../model/rendered.js';
import { type ServiceInForce, setApplied } from '../model/state.js';
import type { StateFile } from '../model/state-file.js';
import type { Journal } from './journal.js';

/**
 * Call this before a step replaces something that the process reads. If the content on disk isn't what the
 * process was last started or reloaded with, somebody changed it and may have reloaded the process. Its real
 * configuration is unknown then, so forget it: the process will be reloaded or restarted.
 */
export async function forgetIfDrifted(step: RenderedStep, service: string, state: StateFile): Promise<void> {
  if (step.type === 'adopted') return forgetDriftedFiles(service, state);
  if (!('notify' in step) || step.notify === null) return;
  const applied = state.current.applied[service];
  const known = applied?.files[step.path];
  if (applied === undefined || known === undefined) return;
  const there = await digestThere(step);
  if (there === known.digest) return;
  if (step.type === 'file' && step.essential !== undefined) {
    const unit = withoutLauncher(await readFile(step.path, 'utf8').catch(() => ''));
    if ([step.content, step.essential, ...(step.former ?? [])].some((text) => withoutLauncher(text) === unit))
      return;
  }
  const { [step.path]: _, ...files } = applied.files;
  await state.update(setApplied(service, { ...applied, files }));
}

/**
 * Digest of what is at the step's path, made as in `notifyingFiles`; undefined if there is nothing or it
 * can't be read.
 */
async function digestThere(
  step: Extract<RenderedStep, { readonly notify: unknown }>,
): Promise<string | undefined> {
  try {
    switch (step.type) {
      case 'file':
      case 'dropin':
        return sha256(await readFile(step.path, 'utf8'));
      case 'link':
        return sha256(await readlink(step.path));
      case 'download':
        return await checksumOf(step.path);
      case 'archive':
        return undefined;
    }
  } catch {
    return undefined;
  }
}

/** The same for the files of an adopted program. Their paths stay known, so that they can be removed. */
async function forgetDriftedFiles(service: string, state: StateFile): Promise<void> {
  const applied = state.current.applied[service];
  if (applied === undefined) return;
  const files = { ...applied.files };
  for (const [path, file] of Object.entries(files)) {
    if (file.carried && digestOfFile(await fileAt(path)) !== file.digest)
      files[path] = { ...file, digest: '' };
  }
  await state.update(setApplied(service, { ...applied, files }));
}

/**
 * Call this before a rollback, and when its files are back. A process that started during the attempt, after a crash or a power cut, may have read
 * the files that were already replaced. Resolves with whether that is so.
 */
export async function forgetIfRestarted(
  { name, process }: ServiceInForce,
  journal: Journal,
  { state, supervisor }: HostAccess,
): Promise<boolean> {
  const applied = state.current.applied[name];
  const replaced = replacedPaths(name, journal);
  if (applied === undefined || !replaced.some((path) => path in applied.files)) return false;
  const { startedAt } = await supervisor.status(process);
  if ((startedAt ?? 0) <= (journal.begin.at ?? Number.POSITIVE_INFINITY)) return false;
  const files = Object.fromEntries(
    Object.entries(applied.files).filter(([path]) => !replaced.includes(path)),
  );
  await state.remember(setApplied(name, { ...applied, files }));
  return true;
}

/** Call this when an attempt is resumed. The last agent may have reloaded a process without recording it. */
export async function forgetIfReloaded(journal: Journal, state: StateFile): Promise<void> {
  for (const { name, files: old } of state.current.services) {
    const applied = state.current.applied[name];
    if (applied === undefined || !journal.hasBegunProcess(name)) continue;
    const files = { ...applied.files };
    for (const path of replacedPaths(name, journal)) {
      const file = files[path];
      if (file?.notify === 'reload' && file.digest === old[path]?.digest)
        files[path] = { ...file, digest: '' };
    }
    await state.remember(setApplied(name, { ...applied, files }));
  }
}

function replacedPaths(name: string, journal: Journal): string[] {
  return journal
    .begun()
    .flatMap(({ service, undo }) =>
      service === name && 'backup' in undo && 'path' in undo ? [undo.path] : [],
    );
}
