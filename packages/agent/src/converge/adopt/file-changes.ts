import { coded, listed } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { diff } from '../files/file-difference.js';
import { octal } from '../files/ownership.js';
import type { AdoptedFile, RenderedAdopted } from '../model/rendered.js';
import type { Applied } from '../model/state.js';
import { digestOfFile, fileAt } from './config-files.js';
import { maskSecrets } from './inline-secrets.js';

/** A path whose file isn't the desired one. Undefined: no file. */
export interface FileChange {
  readonly path: string;
  readonly found: AdoptedFile | undefined;
  readonly wanted: AdoptedFile | undefined;
}

const modeOf = (file: AdoptedFile | undefined) =>
  file !== undefined && 'mode' in file ? file.mode : undefined;

/** The paths that the spec carried when the process last loaded its files. */
export function carriedPaths(applied: Applied | undefined): string[] {
  return Object.entries(applied?.files ?? {}).flatMap(([path, { carried }]) => (carried ? [path] : []));
}

/**
 * The files to write, and those to remove because the spec no longer carries them. Throws a StepError if a
 * takeover would change any.
 */
export async function fileChanges(
  step: RenderedAdopted,
  applied: Applied | undefined,
): Promise<FileChange[]> {
  const files = new Map(step.files.map((file) => [file.path, file]));
  const changes: FileChange[] = [];
  for (const path of new Set([...files.keys(), ...carriedPaths(applied)])) {
    const [found, wanted] = [await fileAt(path), files.get(path)];
    if (digestOfFile(found) !== digestOfFile(wanted) || modeOf(found) !== modeOf(wanted))
      changes.push({ path, found, wanted });
  }
  if (changes.length === 0 || applied !== undefined || step.overwrite) return changes;
  const paths = listed(
    changes.map(({ path }) => path),
    5,
  );
  throw new StepError(coded('adopted-files-differ', { paths }));
}

/** Describes a change. Passwords are masked, also those that were changed on the host. */
export async function describeChange({ path, found, wanted }: FileChange): Promise<string> {
  if (wanted === undefined) return `remove ${path}`;
  if ('link' in wanted) return `link ${path} -> ${wanted.link}`;
  if (found !== undefined && 'link' in found) return `${path} is a symbolic link, expected a file`;
  const { content = '', mode = wanted.mode } = found ?? {};
  const lines = found === undefined ? [`new file ${path}`] : [];
  if (mode !== wanted.mode) lines.push(`${path}: mode ${octal(mode)} -> ${octal(wanted.mode)}`);
  if (digestOfFile(found) !== digestOfFile(wanted)) {
    const [before, after] = [maskSecrets(content), maskSecrets(wanted.content)];
    const isHidden = before === after || (mode & wanted.mode & 0o044) === 0;
    lines.push(
      isHidden ? `${path}: content differs (not shown)` : await diff({ path, content: after }, before),
    );
  }
  return lines.join('\n');
}
