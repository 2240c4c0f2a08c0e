import { readlink } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { coded } from '@shoal/common';
import { isWithin } from '../../host/is-within.js';
import { StepError } from '../../host/step-error.js';
import type { RenderedStep } from '../model/rendered.js';
import { statOf } from './disk.js';

/** Paths that the steps of one service must not touch. */
export interface PathGuard {
  /** The agent's data directory: keys, state and journal. */
  readonly dataDir: string;
  /** The service's own directory in it, which its steps may use. */
  readonly own: string;
  /** A directory that all services may use. Default: none. */
  readonly shared?: string;
}

/** They represent kernel data, not files. */
const kernelTrees = ['/proc', '/sys', '/dev'];
/** The kernel's own limit. */
const mostLinks = 40;

/** Path of the note that an archive step leaves in its directory. */
export function markerOf(directory: string): string {
  return join(directory, '.shoal-archive');
}

/**
 * Throws a StepError if a step would touch the kernel's trees or the agent's data, or would follow a symbolic
 * link that belongs to neither root nor the agent's user.
 */
export async function refuseUnsafePaths(step: RenderedStep, guard: PathGuard): Promise<void> {
  for (const path of pathsOf(step)) await refuseUnsafe(path, guard);
  if (step.type === 'file') for (const path of step.mounts ?? []) await refuseUnsafeMount(path, guard);
}

/** A mount also follows a link at the end of its path, and shows everything below. */
async function refuseUnsafeMount(path: string, guard: PathGuard): Promise<void> {
  const real = await resolveDirectory(path, path);
  for (const found of [path, real]) await refuseUnsafe(found, guard);
  if (isWithin(await resolveDirectory(guard.dataDir, path), real))
    throw new StepError(coded('path-contains-agent-data', { path, directory: guard.dataDir }));
}

/** The paths that a step writes or reads as the agent's user. */
function pathsOf(step: RenderedStep): readonly string[] {
  if (step.type === 'adopted') return step.files.map(({ path }) => path);
  if (step.type === 'archive') return [step.source, step.path];
  return 'path' in step ? [step.path] : [];
}

async function refuseUnsafe(path: string, { dataDir, own, shared = own }: PathGuard): Promise<void> {
  const real = join(await resolveDirectory(dirname(path), path), basename(path));
  const data = await resolveDirectory(dataDir, path);
  const free = [own, shared].flatMap((directory) => [directory, join(data, relative(dataDir, directory))]);
  for (const found of new Set([path, real])) {
    const reached = found === path ? path : `${path} resolves to ${found}, which`;
    const tree = kernelTrees.find((root) => isWithin(found, root));
    if (tree !== undefined) throw new StepError(coded('path-protected', { path: reached, directory: tree }));
    const within = [dataDir, data].some((directory) => isWithin(found, directory));
    if (within && !free.some((directory) => isWithin(found, directory))) {
      throw new StepError(coded('path-in-agent-data', { path: reached, directory: dataDir }));
    }
  }
}

/**
 * Resolves the links in a path one by one, as far as it exists. Throws a StepError with `path` for a link
 * whose owner could redirect the agent, or that leads out of an unpacked archive.
 */
export async function resolveDirectory(directory: string, path: string): Promise<string> {
  const own = process.getuid?.();
  const rest = parts(directory);
  let at = '/';
  const archives = new Set<string>();
  for (let links = 0; ;) {
    const part = rest.shift();
    if (part === undefined) break;
    const next = part === '..' ? dirname(at) : join(at, part);
    const stat = await statOf(next);
    if (!stat?.isSymbolicLink()) {
      at = next;
      continue;
    }
    if (stat.uid !== 0 && stat.uid !== own) {
      throw new StepError(coded('path-foreign-link', { path, link: next, id: stat.uid }));
    }
    if (++links > mostLinks) throw new StepError(coded('path-link-loop', { path }));
    for (let above = at; above !== '/'; above = dirname(above))
      if ((await statOf(markerOf(above))) !== undefined) archives.add(above);
    const target = await readlink(next);
    rest.unshift(...parts(target));
    if (target.startsWith('/')) at = '/';
  }
  const left = [...archives].find((archive) => !isWithin(at, archive));
  if (left === undefined) return at;
  throw new StepError(coded('path-leaves-archive', { path, directory: left }));
}

function parts(path: string): string[] {
  return path.split('/').filter((part) => part !== '' && part !== '.');
}
