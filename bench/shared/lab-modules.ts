import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const cluster = (await import(
  `${root}test/dist/lab/cluster/cluster.js`
)) as typeof import('../../test/lab/cluster/cluster.js');
const base = (await import(
  `${root}test/dist/lab/machine/base.js`
)) as typeof import('../../test/lab/machine/base.js');
const busy = (await import(
  `${root}test/dist/lab/cluster/busy-gateway.js`
)) as typeof import('../../test/lab/cluster/busy-gateway.js');

/** What benchmarks on real hosts take of the lab, which another project compiles. */
export const createCluster: typeof cluster.createCluster = cluster.createCluster;
/** As the lab has it. */
export const cacheDirectory: typeof base.cacheDirectory = base.cacheDirectory;
export const connections: typeof busy.connections = busy.connections;
export const createBusyGateway: typeof busy.createBusyGateway = busy.createBusyGateway;
export const ensureLogPeersLayers: typeof busy.ensureLogPeersLayers = busy.ensureLogPeersLayers;
export const runBusyLoad: typeof busy.runBusyLoad = busy.runBusyLoad;

/** Installs what the lab needs, and builds Shoal's packages unless `SHOAL_LAB_PACKAGES` names others. */
export async function prepareLab(progress: (text: string) => void): Promise<void> {
  const debian = [
    'scripts/programs/debian-packages.mjs',
    'systemd-container',
    'debootstrap',
    'iproute2',
    'nftables',
    'dpkg-dev',
    'wrk',
  ];
  const build = process.env['SHOAL_LAB_PACKAGES'] === undefined ? [['scripts/package/lab-packages.mjs']] : [];
  for (const script of [debian, ...build]) {
    execFileSync(process.execPath, script, { cwd: root, stdio: ['ignore', 'ignore', 'inherit'] });
  }
  await base.ensureBase(progress);
}
