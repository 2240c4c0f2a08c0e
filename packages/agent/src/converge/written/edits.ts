import { type Redactor, sha256 } from '@shoal/common';
import { digestOfFile, fileAt } from '../adopt/config-files.js';
import { carriedPaths } from '../adopt/file-changes.js';
import { keepOriginal } from '../adopt/keep-original.js';
import type { HostAccess } from '../context/host-access.js';
import { statOf } from '../files/disk.js';
import type { AdoptedFile, RenderedStep } from '../model/rendered.js';
import type { ConvergeState } from '../model/state.js';
import { privateKeyPattern, secretPaths } from './written-files.js';

type Host = Pick<HostAccess, 'state' | 'paths'>;

/** A change fails rather than overwrite a larger file without a copy. */
const mostBytes = 16 * 1024 * 1024;

/** Saves the files that a step is about to overwrite or remove, if somebody edited them. Returns a warning for each. */
export async function keepEdits(
  step: RenderedStep,
  service: string,
  { state, paths }: Host,
): Promise<string[]> {
  const wanted = new Map<string, string>();
  if (step.type === 'file' || step.type === 'dropin') wanted.set(step.path, sha256(step.content));
  if (step.type === 'adopted') {
    for (const path of carriedPaths(state.current.applied[service]))
      wanted.set(path, digestOfFile(step.files.find((file) => file.path === path)));
  }
  const warnings: string[] = [];
  for (const [path, digest] of wanted) {
    const file = await editedFile(path, state.current);
    if (file === undefined || digestOfFile(file) === digest) continue;
    const copy = await keepOriginal(file, paths.service(service));
    warnings.push(
      `${path} was edited on the host, and this change discards the edit. A copy is kept as ${copy}`,
    );
  }
  return warnings;
}

/** The same for the files with secrets that are deleted with their service. The copies have no known secrets. */
export async function keepEditsOfRemoved(
  service: string,
  { state, paths }: Host,
  redactor: Redactor,
): Promise<string[]> {
  const warnings: string[] = [];
  for (const path of secretPaths(state.current.written, service)) {
    const file = await editedFile(path, state.current);
    if (file === undefined || 'link' in file) continue;
    const content = redactor.text(file.content.replace(privateKeyPattern, '[private key]'));
    const copy = await keepOriginal({ ...file, path: `${path}.removed`, content }, paths.service(service));
    warnings.push(
      `${path} was edited on the host, and is deleted. Without its secrets, a copy is kept as ${copy}`,
    );
  }
  return warnings;
}

/** The file or link at a path that Shoal wrote, unless it is still what Shoal wrote. */
async function editedFile(
  path: string,
  { written = {}, services }: ConvergeState,
): Promise<AdoptedFile | undefined> {
  const known = [...Object.values(written), ...services.map(({ files }) => files)].flatMap(
    (files) => files[path]?.digest || [],
  );
  const stat = known.length === 0 ? undefined : await statOf(path);
  if (!stat?.isFile() && !stat?.isSymbolicLink()) return undefined;
  const file = await fileAt(path, mostBytes);
  return known.includes(digestOfFile(file)) ? undefined : file;
}
