import type { BigIntStats } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { markerOf } from '../files/safe-path.js';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import { rpmDatabase } from '../steps/dnf.js';

/** A path that the result of a step's check depends on. */
export interface WatchedPath {
  readonly path: string;
  /** For a directory: its entries matter too. Default: only its existence, mode and owner. */
  readonly entries?: true;
}

/** When to run a step's check: if one of these paths changed, at every check, or never. */
export type CheckTrigger = readonly WatchedPath[] | 'each-look' | 'never';

/** The host's user and group files. */
const names: readonly WatchedPath[] = [{ path: '/etc/passwd' }, { path: '/etc/group' }];
const podmanImages = '/var/lib/containers/storage/overlay-images/images.json';
const systemdUnits = '/etc/systemd/system';

/** What the check of a step depends on. `kind`: the supervisor of this host. */
export async function checkTriggerOf(
  step: RenderedStep,
  service: RenderedService,
  kind: 'systemd' | 'process',
): Promise<CheckTrigger> {
  switch (step.type) {
    case 'adopted':
      return step.files.map(({ path }) => ({ path }));
    case 'archive':
      return [step.path, join(step.path, step.creates ?? ''), step.source, markerOf(step.path)].map(
        (path) => ({
          path,
        }),
      );
    case 'link':
    case 'dropin':
      return [{ path: step.path }];
    case 'image':
      // The host may have another place or driver for podman's storage.
      return (await statOf(podmanImages)) === undefined ? 'each-look' : [{ path: podmanImages }];
    case 'hosts':
      return [{ path: '/etc/hosts' }];
    case 'user':
    case 'group':
      return names;
    case 'wait':
      // A completed wait isn't a state that can drift.
      return 'never';
    case 'file':
    case 'directory':
    case 'download':
      return step.owner === undefined && step.group === undefined
        ? [{ path: step.path }]
        : [{ path: step.path }, ...names];
    case 'package':
      return (step.manager === 'dnf' ? rpmDatabase : ['/var/lib/dpkg/status']).map((path) => ({ path }));
    case 'selinux':
      // The check only runs a program after the policy has changed.
      return 'each-look';
    case 'unit':
      return watchingUnit(step.unit);
    case 'service':
      // The process supervisor knows the state, so asking it costs nothing.
      return kind === 'process' ? 'each-look' : watchingUnit(service.process.unit ?? '');
    case 'exec':
      return step.check === undefined ? 'never' : 'each-look';
  }
}

/**
 * systemd keeps a link with the id of each unit's current run: it changes with every restart and is missing
 * if the unit isn't active (tested on Debian 12). Enabled units are links below /etc. Without the first link,
 * systemd has to be asked.
 */
async function watchingUnit(unit: string): Promise<CheckTrigger> {
  const run: WatchedPath = { path: `/run/systemd/units/invocation:${unit}` };
  if ((await statOf(run.path)) === undefined) return 'each-look';
  const fragments = [systemdUnits, '/run/systemd/system', '/lib/systemd/system'];
  return [
    run,
    { path: systemdUnits, entries: true },
    ...(await wantsDirectories()).map((path) => ({ path, entries: true }) as const),
    ...fragments.map((directory) => ({ path: join(directory, unit) })),
  ];
}

async function wantsDirectories(): Promise<readonly string[]> {
  const entries = await readdir(systemdUnits).catch(() => []);
  return entries
    .filter((name) => name.endsWith('.wants') || name.endsWith('.requires'))
    .map((name) => join(systemdUnits, name));
}

/** Changes closer together than this, in nanoseconds, may have the same timestamp. */
const tickNs = 100_000_000n;

/**
 * Returns a text that changes when anything at these paths changes. It uses the ctime, which nobody can set.
 * Undefined if something changed too recently to be certain.
 */
export async function fingerprintOf(
  watched: readonly WatchedPath[],
  nowMs: number,
): Promise<string | undefined> {
  const newest = BigInt(Math.round(nowMs)) * 1_000_000n - tickNs;
  const parts: string[] = [];
  for (const { path, entries } of watched) {
    const stat = await statOf(path);
    if (stat === undefined) {
      parts.push('none');
      continue;
    }
    const itself = `${stat.dev}.${stat.ino}.${stat.mode}.${stat.uid}.${stat.gid}`;
    if (stat.isDirectory() && entries === undefined) {
      parts.push(itself);
      continue;
    }
    if (stat.ctimeNs > newest) return undefined;
    parts.push(`${itself}.${stat.size}.${stat.mtimeNs}.${stat.ctimeNs}`);
  }
  return parts.join(' ');
}

async function statOf(path: string): Promise<BigIntStats | undefined> {
  try {
    return await lstat(path, { bigint: true });
  } catch {
    // The check itself reports paths that can't be read.
    return undefined;
  }
}
