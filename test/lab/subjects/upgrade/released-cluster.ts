import type { NodeView } from '@shoal/common';
import type { Test } from 'tap';
import { type Cluster, type ClusterOptions, createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { releasedPackages } from '../../cluster/released-packages.js';
import { packagesDirectory } from '../../cluster/shoal.js';

/** The packages of this version, on this machine. Hosts see them in `/opt/new`. */
export const newPackages: string = packagesDirectory();

/** A cluster that an operator upgrades. */
export interface ReleasedCluster extends Cluster {
  /** Runs a command on the controller's host, and prints and returns all of its output. */
  type(command: string): Promise<{ code: number; text: string }>;
  /** The agents' versions, in the order of their names. */
  versions(): Promise<string[]>;
}

/** A cluster from the packages of a release. `controllerBase`: a layer below the controller's packages. */
export async function createReleasedCluster(
  t: Test,
  commit: string,
  { binds, layers, ...options }: ClusterOptions,
  controllerBase?: string,
): Promise<ReleasedCluster> {
  process.env['SHOAL_LAB_PACKAGES'] = await releasedPackages(commit);
  const cluster = await createCluster({
    ...options,
    binds: { ...binds, '/opt/new': newPackages },
    layers: { ...layers, controller: await ensureInstalledLayer(['shoal'], controllerBase) },
  });
  t.teardown(async () => {
    if (!t.passing()) t.comment(await cluster.journals());
    await cluster.destroy();
  });
  return {
    ...cluster,
    async type(command) {
      const script = `cd /root; unset SHOAL_VERBOSE; ${command} 2>&1`;
      const { code, stdout } = await cluster.controller.exec(script, { check: false, timeoutMs: 900_000 });
      t.comment(`$ ${command}\n${stdout}`);
      return { code, text: stdout };
    },
    versions: async () =>
      (await cluster.ask<NodeView[]>('node', 'ls')).map(({ agentVersion }) => agentVersion),
  };
}
