import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { diskSpace } from '@shoal/common';
import { UsageError } from './arguments.js';

/** Something that a benchmark can't run without. */
export interface Need {
  /** Completes "NAME needs ...". */
  readonly what: string;
  /** A Debian package, or a sentence that says what to do. */
  readonly remedy: { readonly package: string } | string;
  isMet(): boolean;
}

/** A program in `PATH` or /usr/sbin. `from`: its Debian package; default: one with the same name. */
export function program(name: string, from: string = name): Need {
  const directories = [...(process.env['PATH'] ?? '').split(':'), '/usr/sbin'];
  return {
    what: name,
    remedy: { package: from },
    isMet: () => directories.some((directory) => existsSync(`${directory}/${name}`)),
  };
}

/** A file of this Debian package. */
export function file(path: string, from: string): Need {
  return { what: path, remedy: { package: from }, isMet: () => existsSync(path) };
}

/** A limit of open files of at least `count`. Node.js raises its soft limit to the hard one. */
export function openFiles(count: number): Need {
  const limit = (): string =>
    /^Max open files +(\S+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? '';
  return {
    what: `${count} open files`,
    remedy: `Raise the limit as root: ulimit -n ${count}`,
    isMet: () => limit() === 'unlimited' || Number(limit()) >= count,
  };
}

/** Free space for temporary files. */
export function freeSpace(gigabytes: number): Need {
  return {
    what: `${gigabytes} GB in ${tmpdir()}`,
    remedy: 'Set TMPDIR to a directory on a larger disk',
    isMet: () => (diskSpace(tmpdir())?.freeBytes ?? 0) >= gigabytes * 1e9,
  };
}

export const rootUser: Need = {
  what: 'root',
  remedy: 'Run it with sudo',
  isMet: () => process.getuid?.() === 0,
};

export const debian: Need = {
  what: 'Debian',
  remedy: 'Run it on a Debian host',
  isMet: () => existsSync('/etc/debian_version'),
};

export const networkNamespaces: Need = {
  what: 'network namespaces',
  remedy: 'Run it as root, outside of a container, with util-linux installed',
  isMet: () =>
    spawnSync('unshare', ['--net', ...(rootUser.isMet() ? [] : ['--map-root-user']), 'true']).status === 0,
};

/** Throws UsageError with one line: everything that is missing, and how to get it. */
export function checkNeeds(benchmark: string, needs: readonly Need[]): void {
  if (process.platform !== 'linux') throw new UsageError(`${benchmark} needs Linux`);
  const missing = needs.filter((need) => !need.isMet());
  if (missing.length === 0) return;
  const packages = missing.flatMap(({ remedy }) => (typeof remedy === 'string' ? [] : remedy.package));
  const sentences = [
    `${benchmark} needs ${missing.map(({ what }) => what).join(', ')}`,
    ...missing.flatMap(({ remedy }) => (typeof remedy === 'string' ? remedy : [])),
    ...(packages.length === 0 ? [] : [`Install as root: apt-get install ${packages.join(' ')}`]),
  ];
  throw new UsageError(sentences.join('. '));
}
