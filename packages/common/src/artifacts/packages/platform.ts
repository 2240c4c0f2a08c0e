import { readIfExists } from '../../base/files/read-if-exists.js';

/** The kind of host that a package is for. */
export interface Platform {
  /** Distribution and release: `debian-12`. */
  readonly system: string;
  /** As Debian names it: `amd64`. */
  readonly architecture: string;
}

const architectures = new Map([
  ['x64', 'amd64'],
  ['x86_64', 'amd64'],
  ['aarch64', 'arm64'],
]);

/** Debian's name for a processor that Node.js, rpm or uname has named. */
export function debianArchitecture(name: string): string {
  return architectures.get(name) ?? name;
}

/** Distribution and release in the text of /etc/os-release: `debian-12`, `ubuntu-24.04`. */
export function systemOf(osRelease: string): string {
  const field = (name: string) => new RegExp(`^${name}=["']?([a-z0-9._-]+)`, 'm').exec(osRelease)?.[1];
  return `${field('ID') ?? 'linux'}-${field('VERSION_ID') ?? field('VERSION_CODENAME') ?? 'unknown'}`;
}

/** The platform of this computer. */
export async function ownPlatform(): Promise<Platform> {
  const system = systemOf((await readIfExists('/etc/os-release')) ?? '');
  return { system, architecture: debianArchitecture(process.arch) };
}
