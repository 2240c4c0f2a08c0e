import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { parseControlGroup } from '../../supervise/control-group.js';
import type { UnitActivity } from '../../supervise/systemctl.js';
import { deferredDirectory } from './restart-guards.js';

/** A unit that runs code from before an update. */
export interface OutdatedUnit {
  /** For people: `libssl.so.3 was updated`. */
  readonly reason: string;
  readonly reloadSuffices: boolean;
}

export interface UnitScan {
  /** The host's `/`. */
  readonly root: string;
  /** When packages were last changed, ms since the epoch. */
  readonly installedAt: number;
  readonly show: (unit: string) => Promise<Pick<UnitActivity, 'mainPid' | 'canReload'>>;
}

/** Executable mappings in /proc/PID/maps of files that are gone. dpkg and rpm may leave their temporary names there. */
const deletedCode =
  /^\S+ r-xp \S+ \S+ \d+ +(\/(?:usr|opt|s?bin|lib\w*)\/.+?)(?:\.dpkg-\w+|;[0-9a-f]{8})? \(deleted\)$/gm;

const read = (...path: string[]): Promise<string> => readFile(join(...path), 'utf8').catch(() => '');

/** Those of these units that need a restart to use what is installed. */
export async function outdatedUnits(
  units: readonly string[],
  scan: UnitScan,
): Promise<Map<string, OutdatedUnit>> {
  const found = new Map<string, OutdatedUnit>();
  for (const [unit, pids] of await processesOf(new Set(units), scan.root)) {
    const { mainPid, canReload } = await scan.show(unit);
    // HAProxy executes itself again at a reload, and its old workers end with their connections.
    const reloadSuffices = canReload && (await read(scan.root, `proc/${mainPid}/comm`)) === 'haproxy\n';
    const file = await replacedFile(reloadSuffices ? [String(mainPid)] : pids, scan);
    if (file !== undefined) found.set(unit, { reason: `${file} was updated`, reloadSuffices });
    else if (!reloadSuffices && (await read(scan.root, deferredDirectory, unit)) === `${mainPid}\n`)
      found.set(unit, { reason: 'a package asked for it', reloadSuffices });
  }
  return found;
}

async function processesOf(units: ReadonlySet<string>, root: string): Promise<Map<string, string[]>> {
  const found = new Map<string, string[]>();
  if (units.size === 0) return found;
  for (const pid of (await readdir(join(root, 'proc'))).filter((name) => /^\d+$/.test(name))) {
    // A container or a user's manager further down can have a unit of the same name.
    const unit = parseControlGroup(await read(root, 'proc', pid, 'cgroup'))
      .split('/')
      .find((name) => name !== '' && !name.endsWith('.slice'));
    if (unit === undefined || !units.has(unit)) continue;
    if (!found.has(unit)) found.set(unit, []);
    found.get(unit)?.push(pid);
  }
  return found;
}

/** A file only counts if a package may have brought its successor. Without one, a restart could fail. */
async function replacedFile(
  pids: readonly string[],
  { root, installedAt }: UnitScan,
): Promise<string | undefined> {
  for (const pid of pids)
    for (const [, path = ''] of (await read(root, 'proc', pid, 'maps')).matchAll(deletedCode))
      for (const name of [path, path.replace(/(\.so\.\d+)\.[\d.]+$/, '$1')]) {
        const successor = await stat(join(root, name)).catch(() => undefined);
        if (successor !== undefined && successor.ctimeMs <= installedAt) return basename(name);
      }
  return undefined;
}
