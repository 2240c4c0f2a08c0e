import { cpSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeView } from '@shoal/common';
import type { Cluster } from '../../test/lab/cluster/cluster.js';

/**
 * Restarts controller and agents under V8's profiler, and stops them after `work`. `directory` gets a folder for each
 * host, with its `.cpuprofile` files.
 */
export async function profile<T>(cluster: Cluster, directory: string, work: () => Promise<T>): Promise<T> {
  const programs = [cluster.controller, ...cluster.nodes].map((host) => {
    const role = host === cluster.controller ? 'controller' : 'agent';
    return { host, unit: `shoal-${role}`, output: `/var/lib/shoal/${role}/profiles` };
  });
  for (const { host, unit, output } of programs) {
    const settings = `[Service]\nEnvironment="NODE_OPTIONS=--cpu-prof --cpu-prof-dir=${output}"\n`;
    await host.write(`/etc/systemd/system/${unit}.service.d/profile.conf`, settings);
    await host.exec(`systemctl daemon-reload && systemctl restart ${unit}`);
  }
  const isConnected = async (): Promise<boolean> =>
    (await cluster.ask<NodeView[]>('node', 'ls')).every(({ connected }) => connected);
  await cluster.lab.waitFor(isConnected, { what: 'the agents', timeoutMs: 60_000, intervalMs: 2000 });
  const result = await work();
  for (const { host, unit, output } of programs.toReversed()) {
    await host.exec(`systemctl stop ${unit}`);
    cpSync(`${host.root}${output}`, join(directory, host.name), { recursive: true });
  }
  return result;
}
