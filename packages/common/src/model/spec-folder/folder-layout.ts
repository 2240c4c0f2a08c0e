import { distance } from 'fastest-levenshtein';
import { didYouMean, meantOrKnown, nearest } from '../../base/config/nearest.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { listed } from '../../base/text/listed.js';
import { type FolderReader, folderError } from './spec-files.js';

/** The paths that make the spec of one environment. */
export interface FolderLayout {
  /** `cluster.yaml`, then the files in `services/`. */
  readonly parts: readonly string[];
  readonly overlay: string | undefined;
  /** The shared SOPS files, then the environment's. */
  readonly secretFiles: readonly string[];
  /** Names of the folders in `blueprints/`. */
  readonly blueprints: readonly string[];
}

const mainFile = 'cluster.yaml';
const isSops = (path: string): boolean => /\.sops\.(ya?ml|json)$/.test(path);
const environmentOf = (path: string): string => path.replace(/^environments\/|(\.sops)?\.(ya?ml|json)$/g, '');

/**
 * Finds the files of a spec. What looks misplaced is an error: to skip it could remove a service, or give an
 * environment the values of another.
 *
 * @throws ShoalError `invalid_input`
 */
export async function findLayout(
  reader: FolderReader,
  environment: string | undefined,
): Promise<FolderLayout> {
  const top = await reader.names('');
  if (!top.includes(mainFile)) {
    const meant = nearest(mainFile, top);
    throw folderError(
      `${reader.shown('')} is a directory without ${mainFile}${meant ? `, but with ${meant}` : ''}`,
    );
  }
  const below = async (folder: string): Promise<string[]> => {
    if (top.includes(folder)) return (await reader.names(folder)).filter((name) => !/\.md$/i.test(name));
    const misspelled = top.find((name) => isMisspelling(name, folder));
    if (misspelled === undefined) return [];
    throw folderError(`${reader.shown(misspelled)} isn't read; did you mean "${folder}"?`);
  };
  const yamlBelow = async (folder: string): Promise<string[]> => {
    const paths = (await below(folder)).map((name) => `${folder}/${name}`);
    const stray = paths.find((path) => !/\.ya?ml$/.test(path) && !isSops(path));
    if (stray === undefined) return paths;
    throw folderError(
      `${reader.shown(stray)}: ${folder}/ can only have files named NAME.yaml; rename or move it`,
    );
  };
  const services = await yamlBelow('services');
  const own = environmentFiles(await yamlBelow('environments'), environment, reader);
  return {
    parts: [mainFile, ...services.filter((path) => !isSops(path))],
    overlay: own.find((path) => !isSops(path)),
    secretFiles: [...top, ...services, ...own].filter(isSops),
    blueprints: await below('blueprints'),
  };
}

/** Stricter than `nearest`, because the top of a repository can have `servers` or `devices`. */
function isMisspelling(name: string, folder: string): boolean {
  return distance(name.toLowerCase(), folder) <= folder.length / 6;
}

/** The overlay and the secrets of the environment, among the files of all. */
function environmentFiles(
  paths: readonly string[],
  environment: string | undefined,
  reader: FolderReader,
): string[] {
  const names = paths.filter((path) => !isSops(path)).map(environmentOf);
  const all = new Set(paths);
  for (const path of paths) {
    const name = environmentOf(path);
    if (!all.has(`environments/${name}.yaml`) && !all.has(`environments/${name}.yml`))
      throw folderError(
        `${reader.shown(path)} has secrets for an environment without ${name}.yaml${didYouMean(name, names)}`,
      );
    if (all.has(path.replace(/\.yml$/, '.yaml')) && path.endsWith('.yml'))
      throw folderError(`${reader.shown(path)} also exists with the ending .yaml; remove one of them`);
  }
  if (environment === undefined && names.length > 0) {
    throw new ShoalError('environment-missing', `${reader.shown('')} has environments: ${listed(names, 8)}`, {
      hint: 'Choose one with --env NAME.',
    });
  }
  if (environment !== undefined && !names.includes(environment)) {
    throw new ShoalError(
      'environment-unknown',
      `There is no environment "${environment}" in ${reader.shown('environments')}${meantOrKnown(environment, names)}`,
    );
  }
  return paths.filter((path) => environmentOf(path) === environment);
}
