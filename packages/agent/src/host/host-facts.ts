import { existsSync } from 'node:fs';
import { arch, cpus, hostname, release, totalmem } from 'node:os';
import type { SupervisorKind } from './config.js';
import { hasSelinux } from './selinux.js';
import { readSystemFile } from './try-read.js';

/**
 * Facts about the host for people and templates: `os`, `osVersion`, `osName`, `kernel`, `arch`, `cores`,
 * `memoryBytes`, `hostname`, `osFamily`, `selinux`, `cgroups`, `supervisor`, and those of `fixedLimits`. With
 * `firewall`, the agent can add rules to nftables.
 */
export async function hostFacts(supervisor: SupervisorKind): Promise<Readonly<Record<string, string>>> {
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
    supervisor,
    ...(supervisor === 'systemd' &&
      hasCapability(readSystemFile('/proc/1/status'), mayChangeNetwork) && { firewall: 'nftables' }),
    ...fixedLimits(readSystemFile('/proc/1/status'), readSystemFile('/proc/1/limits')),
  };
}

/** CAP_SYS_RESOURCE in capabilities(7). */
const mayRaiseLimits = 1n << 24n;
/** CAP_NET_ADMIN. */
const mayChangeNetwork = 1n << 12n;

/** `status`: a process's file in /proc. If that doesn't tell, root has all capabilities. */
function hasCapability(status: string, capability: bigint): boolean {
  const bounding = /^CapBnd:\s*([0-9a-f]+)$/m.exec(status)?.[1];
  return bounding === undefined || (BigInt(`0x${bounding}`) & capability) !== 0n;
}

/**
 * `maxOpenFiles` and `maxProcesses`, on hosts where not even root can raise them. The arguments are files of
 * process 1 in /proc.
 */
export function fixedLimits(status: string, limits: string): Readonly<Record<string, string>> {
  if (hasCapability(status, mayRaiseLimits)) return {};
  const hard = (name: string) => new RegExp(`^Max ${name} +\\S+ +(\\d+)`, 'm').exec(limits)?.[1];
  const [maxOpenFiles, maxProcesses] = [hard('open files'), hard('processes')];
  return { ...(maxOpenFiles && { maxOpenFiles }), ...(maxProcesses && { maxProcesses }) };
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
  return parseOsRelease(readSystemFile('/etc/os-release'));
}

/** os-release(5): values by name, without quotes. */
export function parseOsRelease(text: string): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const match of text.matchAll(/^([A-Z0-9_]+)=("?)(.*)\2$/gm))
    values.set(match[1] ?? '', match[3] ?? '');
  return values;
}
