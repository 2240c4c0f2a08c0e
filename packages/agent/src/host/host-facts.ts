import { existsSync, readFileSync } from 'node:fs';
import { arch, cpus, hostname, release, totalmem } from 'node:os';
import { hasSelinux } from './selinux.js';

/**
 * Facts about the host for people and templates: `os`, `osVersion`, `osName`, `kernel`, `arch`, `cores`,
 * `memoryBytes`, `hostname`, `osFamily`, `selinux`, `cgroups`.
 */
export async function hostFacts(): Promise<Readonly<Record<string, string>>> {
  const os = osRelease();
  return {
    os: os.get('ID') ?? 'linux',
    osVersion: os.get('VERSION_ID') ?? '',
    osName: os.get('PRETTY_NAME') ?? 'Linux',
    osFamily: familyOf(os),
    selinux: hasSelinux() ? 'enabled' : 'disabled',
    cgroups: existsSync('/sys/fs/cgroup/cgroup.controllers') ? 'v2' : 'v1',
    kernel: release(),
    arch: arch(),
    cores: String(cpus().length),
    memoryBytes: String(totalmem()),
    hostname: hostname(),
  };
}

/** Whether this host is of Red Hat's family. Installed programs don't show that: Debian has dnf too. */
export function isRedHat(): boolean {
  return familyOf(osRelease()) === 'redhat';
}

/** The family of a distribution, by the values of its os-release. */
export function familyOf(os: ReadonlyMap<string, string>): 'debian' | 'redhat' | 'other' {
  const names = `${os.get('ID')} ${os.get('ID_LIKE')}`;
  if (/\b(debian|ubuntu)\b/.test(names)) return 'debian';
  return /\b(rhel|centos|fedora)\b/.test(names) ? 'redhat' : 'other';
}

function osRelease(): ReadonlyMap<string, string> {
  try {
    return parseOsRelease(readFileSync('/etc/os-release', 'utf8'));
  } catch {
    return new Map();
  }
}

/** os-release(5): values by name, without quotes. */
export function parseOsRelease(text: string): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const match of text.matchAll(/^([A-Z0-9_]+)=("?)(.*)\2$/gm))
    values.set(match[1] ?? '', match[3] ?? '');
  return values;
}
