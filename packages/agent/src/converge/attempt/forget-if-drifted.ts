import { readFile, readlink } from 'node:fs/promises';
import { sha256 } from '@shoal/common';
import { digestOfFile, fileAt } from '../adopt/config-files.js';
import { checksumOf } from '../files/checksum.js';
import type { RenderedStep } from '../model/rendered.js';
import type { StateFile } from '../model/state-file.js';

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
  if (step.type === 'file' && step.essential !== undefined && there === sha256(step.content)) return;
  const { [step.path]: _, ...files } = applied.files;
  await state.update({ applied: { ...state.current.applied, [service]: { ...applied, files } } });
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
  await state.update({ applied: { ...state.current.applied, [service]: { ...applied, files } } });
}
