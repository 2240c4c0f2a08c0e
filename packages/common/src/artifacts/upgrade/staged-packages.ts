import { join } from 'node:path';
import { readIfExists } from '../../base/files/read-if-exists.js';

/** Where root stages packages on the controller's host. The controller can only read it. */
export const stagedDirectory = '/var/lib/shoal/packages';

/** A larger file is refused. */
export const mostPackageBytes: number = 1024 ** 3;

/** One of Shoal's Debian packages. */
export interface StagedPackage {
  /** `shoal`, `shoal-agent` or `shoal-controller`. */
  readonly name: string;
  /** As Shoal reports it: `1.2.0-rc.1`. */
  readonly version: string;
  /** As Debian names it: `amd64`. */
  readonly architecture: string;
  readonly bytes: number;
  readonly sha256: string;
  /** Absent: it isn't signed. */
  readonly signature?: PackageSignature;
}

/** The content of a package's `.sig` file. */
export interface PackageSignature {
  /** Canonical JSON. */
  readonly statement: string;
  /** Ed25519 over the statement, base64; one for each key. */
  readonly signatures: readonly string[];
}

/** The file that lists the packages in a directory. */
export function stagedIndex(directory: string): string {
  return join(directory, 'index.json');
}

/** The staged packages. They all have the same version. */
export async function readStagedPackages(directory: string): Promise<readonly StagedPackage[]> {
  return JSON.parse((await readIfExists(stagedIndex(directory))) ?? '[]') as StagedPackage[];
}

/** `shoal-agent_1.2.0~rc.1_amd64.deb` */
export function packageFileName({
  name,
  version,
  architecture,
}: Omit<StagedPackage, 'bytes' | 'sha256'>): string {
  return `${name}_${version.replace('-', '~')}_${architecture}.deb`;
}

/**
 * The packages that a program needs, and the file names of those that are missing.
 * @param arch - of its host, as Node.js names it: `x64`
 */
export function packagesFor(
  program: 'shoal-agent' | 'shoal-controller',
  arch: string,
  { version, packages }: Pick<UpgradeOrder, 'version' | 'packages'>,
): { readonly found: readonly StagedPackage[]; readonly missing: readonly string[] } {
  const architecture = arch === 'x64' ? 'amd64' : arch;
  const files = ['shoal', program].map((name) => packageFileName({ name, version, architecture }));
  return {
    found: packages.filter((one) => files.includes(packageFileName(one))),
    missing: files.filter((file) => !packages.some((one) => packageFileName(one) === file)),
  };
}

/** What the controller asks of an agent. */
export interface UpgradeOrder {
  /** 16 hexadecimal digits, the same on all hosts. */
  readonly id: string;
  readonly action: 'install' | 'roll-back';
  /** The version that should run afterwards. */
  readonly version: string;
  /** Time for the new agent to pass its gate. */
  readonly seconds: number;
  readonly packages: readonly StagedPackage[];
  /** The keys that the controller's host trusts. Default: none. */
  readonly keys?: readonly string[] | undefined;
}

/** An order as the settings of a maintenance task. */
export function orderParams({
  id,
  action,
  version,
  seconds,
  packages,
  keys = [],
}: UpgradeOrder): Record<string, string> {
  return {
    id,
    action,
    version,
    seconds: String(seconds),
    packages: JSON.stringify(packages),
    ...(keys.length > 0 && { keys: JSON.stringify(keys) }),
  };
}

/** The reverse of `orderParams`. */
export function orderOf(params: Readonly<Record<string, string>>): UpgradeOrder {
  const { id = '', action, version = '', seconds, packages = '[]', keys } = params;
  return {
    id,
    action: action === 'roll-back' ? action : 'install',
    version,
    seconds: Number(seconds),
    packages: JSON.parse(packages) as StagedPackage[],
    ...(keys !== undefined && { keys: JSON.parse(keys) as string[] }),
  };
}
