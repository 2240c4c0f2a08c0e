import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { Host } from '../machine/host.js';

const repository = join(import.meta.dirname, '../../../..');
const directory = join(repository, 'out', 'krakend', 'packages');
const mount = '/opt/krakend-packages';

/** The versions of the Debian package `krakend` that hosts can have, older first. */
export const krakendVersions = ['2.13.7-0', '2.13.8-0'] as const;

/** The packages of KrakenD or its substitute. */
export interface KrakendPackages {
  /** False: they contain the program in SHOAL_KRAKEND. */
  readonly standIn: boolean;
  /** For `createCluster` or `createLab`. */
  readonly binds: Readonly<Record<string, string>>;
}

/** Creates the packages if needed. */
export function makeKrakendPackages(): KrakendPackages {
  const script = join(repository, 'scripts/programs/krakend.mjs');
  const install = process.env['CI'] === 'true' ? ['--install'] : [];
  const made = execFileSync(process.execPath, [script, ...install, '--packages', directory], {
    encoding: 'utf8',
  });
  const { standIn } = JSON.parse(made) as { standIn: boolean };
  return { standIn, binds: { [mount]: directory } };
}

/** Adds them to the package sources of a host. */
export async function offerKrakend(host: Host): Promise<void> {
  await host.write('/etc/apt/sources.list.d/krakend.list', `deb [trusted=yes] file:${mount} ./\n`);
  await host.exec('apt-get update -q', { timeoutMs: 60_000 });
}
