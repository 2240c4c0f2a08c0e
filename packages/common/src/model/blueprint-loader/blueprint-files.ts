import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { decodeText, withPlainLineEnds } from '../../base/text/decode-text.js';

/** The files of a blueprint, not yet checked: `blueprint.yaml` and `templates/`. */
export interface BlueprintFiles {
  /** The folder or archive that the files are from. Error messages start with it. */
  readonly place: string;
  /** The text of each file, by its path within the blueprint, separated by `/`. */
  readonly texts: ReadonlyMap<string, string>;
}

/**
 * Limits of one blueprint. Blueprints are sent in manifests and kept in the controller's store, which limits
 * values to 1 MiB.
 */
export const blueprintLimits: {
  readonly bytes: number;
  readonly files: number;
} = { bytes: 512 * 1024, files: 200 };

/** The file that makes a folder a blueprint. */
export const blueprintFile = 'blueprint.yaml';
export const templatesFolder = 'templates';

/**
 * Reads a blueprint from a folder, and ignores other files. Sizes are checked before reading. Throws
 * `invalid_input` beyond the limits and for files that aren't text.
 */
export async function readBlueprintFolder(folder: string): Promise<BlueprintFiles> {
  const names = [blueprintFile, ...(await templatesOf(folder))];
  if (names.length > blueprintLimits.files) throw tooMany(folder);
  const texts = new Map<string, string>();
  let total = 0;
  for (const name of names) {
    const path = join(folder, name);
    const size = await fileSize(path);
    if (size === undefined) continue;
    total += size;
    if (total > blueprintLimits.bytes) throw tooLarge(folder);
    texts.set(name, blueprintText(await readFile(path), path));
  }
  return { place: folder, texts };
}

/** Creates a blueprint's files from uploaded texts, with the same limits and names as for a folder. */
export function blueprintFilesOf(texts: Readonly<Record<string, string>>, place: string): BlueprintFiles {
  const entries = Object.entries(texts);
  if (entries.length > blueprintLimits.files) throw tooMany(place);
  let total = 0;
  for (const [name, text] of entries) {
    if (!isBlueprintPath(name)) throw strangePath(name, place);
    total += Buffer.byteLength(text);
  }
  if (total > blueprintLimits.bytes) throw tooLarge(place);
  return { place, texts: new Map(entries) };
}

/** Whether both have the same files with the same texts. */
export function areSame(one: BlueprintFiles['texts'], other: BlueprintFiles['texts']): boolean {
  return one.size === other.size && [...one].every(([name, text]) => other.get(name) === text);
}

/** Whether a blueprint can contain this path: `blueprint.yaml`, or a plain name in `templates/`. */
export function isBlueprintPath(path: string): boolean {
  return path === blueprintFile || /^templates\/[A-Za-z0-9_][A-Za-z0-9._-]*$/.test(path);
}

/**
 * Decodes a blueprint's file. Windows line ends are converted, because scripts and many programs on hosts
 * fail on them. Throws `invalid_input` if it isn't text.
 */
export function blueprintText(bytes: Uint8Array, path: string): string {
  return withPlainLineEnds(decodeText(bytes, path));
}

/** What to do about a blueprint that is too large. */
export const largeFilesHint = 'To install large files, use a download step.';

/** The error for a blueprint that exceeds the size limit. */
export function tooLarge(place: string): ShoalError {
  const message = `${place} is too large; a blueprint can have at most ${blueprintLimits.bytes} bytes in total`;
  return new ShoalError('blueprint-too-large', message, { hint: largeFilesHint });
}

function tooMany(place: string): ShoalError {
  const message = `${place} has too many files; a blueprint can have at most ${blueprintLimits.files}`;
  return new ShoalError('blueprint-too-large', message);
}

function strangePath(name: string, place: string): ShoalError {
  const expected = `${blueprintFile}, or a plain name below ${templatesFolder}/`;
  return new ShoalError(
    'blueprint-archive-entry',
    `${place}: expected ${expected}, found ${JSON.stringify(name)}`,
  );
}

async function templatesOf(folder: string): Promise<string[]> {
  try {
    const entries = await readdir(join(folder, templatesFolder), { withFileTypes: true });
    const files = entries
      .filter((entry) => !entry.isDirectory())
      .map(({ name }) => `${templatesFolder}/${name}`);
    return files.filter(isBlueprintPath).sort();
  } catch (thrown) {
    if (isAbsent(thrown)) return [];
    throw thrown;
  }
}

/** Bytes of a regular file; undefined when there is none. */
async function fileSize(path: string): Promise<number | undefined> {
  try {
    const found = await stat(path);
    return found.isFile() ? found.size : undefined;
  } catch (thrown) {
    if (isAbsent(thrown)) return undefined;
    throw thrown;
  }
}

function isAbsent(thrown: unknown): boolean {
  const { code } = thrown as NodeJS.ErrnoException;
  return code === 'ENOENT' || code === 'ENOTDIR';
}
