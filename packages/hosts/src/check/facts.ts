import {
  type DiskSpace,
  debianArchitecture,
  type HostSystemView,
  type ListeningSocket,
  parseSockets,
} from '@shoal/common';
import { Report } from './report.js';

/** A process. `unit`: its systemd service without the suffix, or `-`. */
export interface Holder {
  readonly pid: string;
  readonly unit: string;
  readonly name: string;
}

/** The file system of a directory that Shoal writes to. */
export interface Disk extends DiskSpace {
  readonly directory: string;
  readonly device: string;
  readonly mount: string;
  readonly isWritable: boolean;
}

/** What was read on a host. Texts that couldn't be read are empty. */
export interface Facts {
  readonly system: HostSystemView;
  readonly glibc: string;
  readonly hasSystemd: boolean;
  readonly isInstalled: boolean;
  /** Its clock in whole seconds, ms since the epoch; NaN if unknown. */
  readonly time: number;
  readonly machineId: string;
  /** Differs between running systems, also between clones and containers. */
  readonly boot: string;
  /** IPv4 only. */
  readonly addresses: readonly string[];
  readonly isTmpNoexec: boolean;
  /** Active services, without the suffix. */
  readonly units: readonly string[];
  /** Configuration files of nginx, HAProxy and KrakenD that were edited or added. */
  readonly configured: readonly string[];
  readonly disks: readonly Disk[];
  readonly identity:
    | { readonly clusterId: string; readonly clusterName: string; readonly node: string }
    | undefined;
  /** Its agent has asked to join, and hasn't stored an answer. */
  readonly isEnrolling: boolean;
  /** Its agent is set to announce a certain address. */
  readonly advertises: boolean;
  readonly sockets: readonly (ListeningSocket & { readonly holder: Holder | undefined })[];
  /** The process that uses apt or dnf. */
  readonly lock: Holder | undefined;
  readonly isDpkgInterrupted: boolean;
}

function systemOf(report: Report): HostSystemView {
  const family = `${report.one('os-id')} ${report.one('os-like')}`;
  return {
    name:
      `${report.one('os-name').replace(' GNU/Linux', '')} ${report.one('os-version')}`.trim() || 'unknown',
    format: /\b(rhel|fedora|centos)\b/.test(family)
      ? 'rpm'
      : /\b(debian|ubuntu)\b/.test(family)
        ? 'deb'
        : null,
    architecture: debianArchitecture(report.one('processor')),
  };
}

function disksOf(report: Report): Disk[] {
  return report.rows('disk').flatMap(([directory = '', device = '', mode, ...rest]) => {
    const [blockBytes = 0, blocks = 0, free = 0, files = 0, freeFiles = 0] = rest.map(Number);
    if (!(blocks > 0)) return [];
    const freeBytes = files > 0 && freeFiles === 0 ? 0 : free * blockBytes;
    const mount = rest.slice(5).join(' ');
    return [
      { directory, device, mount, isWritable: mode === 'rw', totalBytes: blocks * blockBytes, freeBytes },
    ];
  });
}

function holderOf([pid = '', unit = '', ...name]: readonly string[]): Holder {
  return { pid, unit, name: name.join(' ') };
}

/** Reads the output of `factsScript`. */
export function parseFacts(output: string): Facts {
  const report = new Report(output);
  const is = (key: string) => report.one(key) === 'yes';
  const holders = new Map(report.rows('holder').map(([inode, ...rest]) => [inode, holderOf(rest)]));
  const clusterId = report.one('identity-clusterId');
  const units = report.all('unit');
  return {
    system: systemOf(report),
    glibc: report.one('glibc'),
    hasSystemd: is('systemd'),
    isInstalled: is('installed'),
    time: Number.parseInt(report.one('time'), 10) * 1000,
    machineId: report.one('machine-id'),
    boot: report.one('boot'),
    addresses: report.all('address'),
    isTmpNoexec: report.one('tmp').split(',').includes('noexec'),
    units,
    configured: report.all('configured'),
    disks: disksOf(report),
    identity:
      clusterId === ''
        ? undefined
        : { clusterId, clusterName: report.one('identity-clusterName'), node: report.one('identity-node') },
    isEnrolling: is('enrolling'),
    advertises: is('advertises'),
    sockets: (['tcp', 'udp'] as const)
      .flatMap((protocol) => parseSockets(report.all(protocol).join('\n'), protocol, 'LE'))
      .map((socket) => ({ ...socket, holder: holders.get(socket.inode) })),
    lock: report.rows('lock').map(holderOf)[0],
    isDpkgInterrupted: is('interrupted'),
  };
}
