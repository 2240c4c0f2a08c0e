import {
  type ClockSample,
  clockHint,
  clockLead,
  clockOffsetLimitMs,
  clockOffsetText,
  diskFullBytes,
  diskLevel,
  type HostFinding,
  type HostRequirementsView,
} from '@shoal/common';
import type { Facts } from './facts.js';
import { about } from './finding.js';

const mebibyte = 1024 * 1024;
/** Space for the programs, the package files and the agent's first data, MiB. */
const neededMebibytes: Readonly<Record<string, number>> = {
  '/usr/lib/shoal': 180,
  '/var/cache/shoal': 70,
  '/var/lib/shoal': 50,
};
/** The oldest C library that Shoal's Node.js runs with. It is also that of Red Hat 8. */
const oldestGlibc = '2.28';
/** With a larger difference, new certificates may not be valid on the host. */
const clockProblemMs = 30 * 60_000;

/** Whether the agent can run on this operating system. */
export function judgeSystem({ system, glibc, hasSystemd }: Facts): HostFinding {
  const { ok, skipped, warning, problem } = about('system');
  const supported = 'Use a current version of Debian, Ubuntu, or a system of the Red Hat family';
  if (system.format === null)
    return problem(`The operating system (${system.name}) isn't supported`, supported);
  if (!hasSystemd) return problem("systemd isn't running", 'Boot the host with systemd');
  if (glibc === '') return skipped('The version of the C library is unknown');
  if (glibc.localeCompare(oldestGlibc, 'en', { numeric: true }) < 0)
    return problem(`${system.name} has glibc ${glibc}, and Shoal needs ${oldestGlibc}`, supported);
  if (glibc === oldestGlibc)
    return warning(`nginx and HAProxy of ${system.name} are too old for the built-in blueprints`, supported);
  return ok(`${system.name} with systemd`);
}

/** Whether there is a package for the host, and whether it can be installed now. */
export function judgePackages(
  { system: { format, architecture }, lock, isDpkgInterrupted, isInstalled }: Facts,
  packages: HostRequirementsView['packages'],
): HostFinding[] {
  const { ok, warning, problem } = about('packages');
  if (format === null) return [];
  const kind = packages.find((other) => other.format === format && other.architecture === architecture);
  if (kind === undefined)
    return [
      problem(`There are no packages for the processor ${architecture}`, 'Use a host with amd64 or arm64'),
    ];
  const findings = [
    kind.missing === undefined
      ? ok(`The controller has .${format} packages for ${architecture}`)
      : (isInstalled ? warning : problem)(kind.missing.message, kind.missing.hint),
  ];
  if (lock !== undefined)
    findings.push(
      warning(
        `${format === 'deb' ? 'apt' : 'dnf'} is in use by ${lock.name} (pid ${lock.pid})`,
        'The installation will wait for it. If it hangs, end that process',
      ),
    );
  else if (isDpkgInterrupted)
    findings.push(
      warning(
        'An earlier run of dpkg was interrupted',
        'The installation will finish it: dpkg --configure -a',
      ),
    );
  return findings;
}

/** Judges each file system that Shoal writes to. Directories on the same one share its space. */
export function judgeDisks({ disks, isInstalled, isTmpNoexec }: Facts): HostFinding[] {
  const { ok, skipped, warning, problem } = about('disk');
  if (disks.length === 0) return [skipped('The free disk space is unknown')];
  const findings = [...new Map(disks.map((disk) => [disk.mount, disk])).values()].map((disk) => {
    const { mount, freeBytes } = disk;
    if (!disk.isWritable)
      return problem(`${mount} is read-only`, `Make it writable: mount -o remount,rw ${mount}`);
    const sum = disks
      .filter(({ device }) => device === disk.device)
      .reduce((total, { directory }) => total + (neededMebibytes[directory] ?? 0), 0);
    const needed = Math.max(isInstalled ? 0 : sum, diskFullBytes / mebibyte);
    const text = `${mount} has ${Math.floor(freeBytes / mebibyte)} MiB free`;
    const remedy = `Free some space. See what is used up: df -h ${mount}; df -i ${mount}`;
    if (freeBytes < needed * mebibyte) return problem(`${text}, and Shoal needs ${needed} MiB`, remedy);
    return diskLevel(disk) === 'ok' ? ok(text) : warning(text, remedy);
  });
  return isTmpNoexec
    ? [...findings, ok('/tmp is mounted with noexec. Shoal runs nothing from there')]
    : findings;
}

/** `sample`: the host's clock between two readings of the controller's. */
export function judgeClock(sample: ClockSample): HostFinding {
  const { ok, skipped, warning, problem } = about('clock');
  const aheadMs = -clockLead(sample);
  if (Number.isNaN(aheadMs)) return skipped("The host didn't report its time");
  if (Math.abs(aheadMs) <= clockOffsetLimitMs) return ok("The clock agrees with the controller's");
  return (Math.abs(aheadMs) > clockProblemMs ? problem : warning)(
    `The clock is ${clockOffsetText(aheadMs)} the controller's`,
    clockHint,
  );
}
