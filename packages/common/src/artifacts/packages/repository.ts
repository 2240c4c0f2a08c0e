import { join } from 'node:path';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { readJsonList } from '../../base/files/read-json-list.js';
import type { PackageView } from './package-views.js';
import { debianArchitecture } from './platform.js';

/** Where root adds packages on the controller's host. The controller can only read it. */
export const repositoryDirectory = '/var/lib/shoal/repository';

/** What Shoal's packages need, and a minimal Debian system lacks. */
export const agentDependencies: readonly string[] = ['libatomic1'];

/** A package in a repository: the controller's, or a folder that `shoal package fetch` wrote. */
export interface StoredPackage extends Omit<PackageView, 'origin'> {
  /** The lines of its control file that apt needs to resolve dependencies; empty for .rpm files. */
  readonly control: string;
}

/** The file that lists a repository's packages. */
export function repositoryIndex(directory: string): string {
  return join(directory, 'shoal-packages.json');
}

/** Where a repository keeps a package. */
export function storedPath(directory: string, { system, architecture, file }: StoredPackage): string {
  return join(directory, system ?? 'shoal', architecture, file);
}

/** Whether a value has all fields, and its path stays inside the repository. */
export function isStoredPackage(value: unknown): value is StoredPackage {
  const { name, version, format, architecture, system, file, bytes, sha256, control } = Object(value);
  const words = [name, version, format, architecture, system === null ? 'shoal' : system, file, sha256];
  return (
    words.every((word) => typeof word === 'string' && /^\w[\w.+~:-]{0,240}$/.test(word)) &&
    Number.isSafeInteger(bytes) &&
    typeof control === 'string'
  );
}

/**
 * The packages of a repository; none if it doesn't exist.
 * @throws ShoalError `package-invalid` if its list is damaged
 */
export async function readRepository(directory: string): Promise<readonly StoredPackage[]> {
  const path = repositoryIndex(directory);
  const packages = await readJsonList(path, isStoredPackage);
  if (packages !== undefined) return packages;
  throw new ShoalError('package-invalid', `The list of packages is damaged: ${path}`, {
    hint: 'Delete its folder. Then copy, add or fetch the packages again.',
  });
}

/** What a conventional file name states: `shoal_1.2.0_amd64.deb`, `shoal-1.2.0-1.x86_64.rpm`. */
export function parsePackageFileName(
  file: string,
): Pick<PackageView, 'name' | 'version' | 'architecture' | 'format'> | undefined {
  const [, name, version = '', architecture = ''] =
    /^([^_]+)_([^_]+)_(\w+)\.deb$/.exec(file) ?? /^(.+)-([^-]+)-[^-]+\.(\w+)\.rpm$/.exec(file) ?? [];
  if (name === undefined) return undefined;
  const format = file.endsWith('.deb') ? 'deb' : 'rpm';
  return { name, version, architecture: debianArchitecture(architecture), format };
}
