import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { MaintenanceRunView } from '@shoal/common';
import type { Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';
import { publish, repositoryMount, repositorySources } from '../../machine/security-repository.js';

const patient = { timeoutMs: 300_000 };

/** Packs installed packages again, with their files and scripts, as a higher version. */
const repack = `set -e; cd /root; for name; do
  sh /usr/lib/shoal/keep-package.sh $name /root/old.deb gzip unedited
  rm -rf tree; dpkg-deb --raw-extract old.deb tree
  sed -Ei 's/^Version: .*/&+fix/; /^Depends:/s/ \\([=<][^)]*\\)//g' tree/DEBIAN/control
  dpkg-deb -Zgzip -z1 --build tree ${repositoryMount}/pool/lab-security
done`;

/** Hosts with a repository of security updates. */
export interface UpdatingCluster extends Cluster {
  /** Publishes a fix for these packages. The result runs unattended-upgrade on a host. */
  publishFix(...names: string[]): Promise<(host: Host) => Promise<void>>;
  /** Waits until no unit of that pattern maps a deleted library or program, and returns all runs so far. */
  untilCurrent(t: Test, pattern: RegExp): Promise<MaintenanceRunView[]>;
}

/** The units whose processes map code that was deleted, according to the kernel. */
export async function unitsWithOldCode(host: Host): Promise<string[]> {
  const script = `grep -lsE 'r-xp .* /usr/.* \\(deleted\\)' /proc/[0-9]*/maps | sed s/maps/cgroup/ | xargs -r grep -ohs '[^/]*\\.service$'`;
  return [...new Set((await host.exec(script, { check: false })).stdout.match(/\S+/g))];
}

/** Creates the cluster with these services, for the time of a test. */
export async function updatingCluster(
  t: Test,
  nodes: readonly string[],
  layer: string,
  services: (cluster: Cluster) => string,
): Promise<UpdatingCluster> {
  const repository = t.testdir();
  mkdirSync(join(repository, 'pool/lab-security'), { recursive: true });
  await publish(repository, 'lab', []);
  const cluster = await createCluster({
    nodes,
    layers: Object.fromEntries(nodes.map((name) => [name, layer])),
    shared: { [repositoryMount]: repository },
  });
  t.teardown(async () => {
    if (!t.passing())
      console.error((await cluster.shoal(['status'], { check: false })).stdout, await cluster.journals());
    await cluster.destroy();
  });
  const rollout =
    'rollout: { strategy: all-at-once, watch: 0s, gate: { observe: 1s, maxLatencyIncrease: 1000 } }';
  await cluster.apply(`cluster: shoal\n${rollout}\n${services(cluster)}`, 'a test', { timeoutMs: 600_000 });
  for (const host of cluster.nodes)
    await cluster.lab.waitFor(() => host.read('/usr/sbin/policy-rc.d'), { what: 'the guards' });
  const run = (...id: string[]) => cluster.ask<MaintenanceRunView>('maintenance', 'show', ...id);
  return {
    ...cluster,
    async publishFix(...names) {
      await cluster.nodes[0]?.exec(['sh', '-c', repack, 'sh', ...names], patient);
      await publish(repository, 'lab-security', []);
      return async (host: Host) => {
        await host.write('/etc/apt/sources.list.d/updates.list', repositorySources);
        await host.write(
          '/etc/apt/apt.conf.d/99updates',
          'Unattended-Upgrade::Origins-Pattern { "a=lab-security"; };\n',
        );
        await host.exec('apt-get -qq update && unattended-upgrade --verbose', patient);
        for (const name of names) await host.exec(`dpkg-query -W ${name} | grep +fix`);
      };
    },
    async untilCurrent(t, pattern) {
      const last = await cluster.lab.waitFor(
        async () => {
          const old = (await Promise.all(cluster.nodes.map(unitsWithOldCode))).flat();
          const newest = await run();
          const isDone = newest?.status === 'succeeded' && !old.some((unit) => pattern.test(unit));
          return isDone || newest?.status === 'failed' ? newest : undefined;
        },
        { what: 'the restarts', timeoutMs: 480_000, intervalMs: 4000 },
      );
      const runs: MaintenanceRunView[] = [];
      for (let id = 1; id <= last.id; id++) runs.push(await run('--run', String(id)));
      for (const { title, nodes, startedAt, endedAt } of runs)
        t.comment(
          `${title}, ${(endedAt ?? 0) - startedAt} ms: ${nodes.map(({ node, message }) => `${node}: ${message}`)}`,
        );
      return runs;
    },
  };
}
