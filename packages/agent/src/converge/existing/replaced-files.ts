import { constants } from 'node:fs';
import { copyFile, readFile } from 'node:fs/promises';
import { listed } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import type { Supervisor } from '../../supervise/supervisor.js';
import type { RenderedService } from '../model/rendered.js';
import type { ConvergeState } from '../model/state.js';
import { filesAt } from './existing-files.js';
import { isAsPackaged } from './package-files.js';

/** Name of replaced files in events and dry runs. */
export const replacesStep = 'replaces';

/** Configuration of the host that a service replaces. */
export interface ReplacedFiles {
  /** Files that the service overwrites. */
  readonly overwritten: readonly string[];
  /** Files that stay, but are no longer used. */
  readonly unused: readonly string[];
  /** How to keep them, from the blueprint. */
  readonly advice: readonly string[];
  /** False: the program is stopped, so nothing goes offline. */
  readonly isRunning: boolean;
}

/**
 * Finds files that the service overwrites, or that its running program won't use afterwards. Ignores unchanged
 * package files, files from Shoal, and what the service in force has already replaced.
 */
export async function replacedFiles(
  service: RenderedService,
  { services }: ConvergeState,
  { run, supervisor }: { readonly run: RunCommand; readonly supervisor: Supervisor },
): Promise<ReplacedFiles | undefined> {
  const { replaces = [], process, steps } = service;
  const before = services.find(({ name }) => name === service.name);
  // An earlier version of the blueprint didn't define what it replaces.
  if (replaces.length === 0 || (before !== undefined && before.replaces === undefined)) return undefined;
  const known = new Set(services.flatMap((inForce) => inForce.replaces ?? []));
  const fresh = replaces.filter(({ path }) => !known.has(path));
  if (fresh.length === 0) return undefined;
  const isRunning = (await supervisor.status(process)).state === 'running';
  const written = new Map(
    steps.flatMap((step) => (step.type === 'file' ? [[step.path, step.content] as const] : [])),
  );
  const overwritten: string[] = [];
  const unused: string[] = [];
  const advice = new Set<string>();
  for (const { path, keep } of fresh) {
    for (const file of await filesAt(path)) {
      if (!isRunning && !(await wouldBeLost(file, written.get(file)))) continue;
      if (services.some(({ files }) => Object.hasOwn(files, file)) || (await isAsPackaged(file, run)))
        continue;
      (written.has(file) ? overwritten : unused).push(file);
      if (keep !== undefined) advice.add(keep);
    }
  }
  return overwritten.length + unused.length === 0
    ? undefined
    : { overwritten, unused, advice: [...advice], isRunning };
}

/** Whether `content` overwrites somebody else's text. Shoal's own files stay when their service is removed. */
async function wouldBeLost(file: string, content: string | undefined): Promise<boolean> {
  if (content === undefined) return false;
  const text = await readFile(file, 'utf8').catch(() => undefined);
  return text !== content && !text?.startsWith('# Written by Shoal ');
}

/** Describes what goes offline, and how to keep it. */
export function replacedWords({ overwritten, unused, advice, isRunning }: ReplacedFiles): string {
  const effect = isRunning ? ', and what it serves goes offline' : '';
  const sentences = [
    ...(unused.length === 0 ? [] : [`Everything served by ${listed(unused, 10)} goes offline.`]),
    ...overwritten.map((file) => `${file} is replaced${effect}. A copy is kept as ${copyOf(file)}.`),
    ...advice,
  ];
  return sentences.join(' ');
}

/** Saves copies of files that are about to be overwritten. */
export async function keepCopies({ overwritten }: ReplacedFiles): Promise<void> {
  for (const file of overwritten) {
    await copyFile(file, copyOf(file), constants.COPYFILE_EXCL).catch((thrown: NodeJS.ErrnoException) => {
      if (thrown.code !== 'EEXIST') throw thrown;
    });
  }
}

function copyOf(file: string): string {
  return `${file}.before-shoal`;
}
