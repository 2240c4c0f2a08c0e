import type { StatusView } from '@shoal/common';
import { type Cluster, type ClusterOptions, createCluster } from '../../cluster/cluster.js';
import type { Suite } from '../../machine/base.js';
import type { Host } from '../../machine/host.js';
import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';
import { sharedBackups } from '../../machine/shared-backups.js';

const packages = [
  'slapd',
  'ldap-utils',
  'python3-ldap',
  'redis-server',
  'redis-sentinel',
  'python3-redis',
  'stunnel4',
  'syncthing',
  'libfaketime',
  'haproxy',
];
const units = ['slapd', 'redis-server', 'redis-sentinel', 'haproxy'];

/** What an application saw. */
export interface Operations {
  readonly confirmed: number;
  /** Operations that the client's library gave up on. */
  readonly failed: number;
  /** Operations that only succeeded after the library connected again. */
  readonly retried: number;
  /** Confirmed writes that are gone. */
  readonly lost: number;
  /** Seconds without a confirmed write. */
  readonly longestGap: number;
}

/** One of `openldap`, `redis` and `files`, as the tests use it. Its clients run on the host `app`. */
export interface Subject {
  /** The service's name. */
  readonly name: string;
  /** Entries of `create.secrets`, `create.certificates` and `services` in a spec, as lines without indentation. */
  spec(nodes: readonly string[]): { secrets: string[]; certificates: string[]; services: string };
  /** Waits until these nodes have the same data. */
  settled(nodes: readonly string[]): Promise<void>;
  /** Stops a replica without closing its connections. Returns its node, and what resumes it. */
  silence(nodes: readonly string[]): Promise<{ node: string; resume(): Promise<void> }>;
  /** Reads and writes until after `work` writing succeeds again. `survivors`: nodes that have the service then. */
  loadDuring(work: () => Promise<unknown>, survivors: readonly string[]): Promise<Operations>;
}

/** The layers of a host with the packages in its repository, and of one that has them installed. */
export async function ensureDirectoryLayers(suite?: Suite): Promise<{ bare: string; installed: string }> {
  const bare = await ensureRepositoryLayer('directory', packages, suite);
  return {
    bare,
    installed: await ensurePreinstalledLayers('directory-installed', bare, { packages, units }),
  };
}

/** Hosts for directories, Redis and folders, and the host `app` for their clients. All share /mnt/backups. */
export class DirectoryLab {
  readonly cluster: Cluster;
  readonly app: Host;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.app = cluster.lab.host('app');
  }

  /** `bare`: the nodes on which the blueprints have to install their packages. `newer`: those with Debian 13. */
  static async start(
    nodes: readonly string[],
    bare: readonly string[] = [],
    newer: readonly string[] = [],
    sites: NonNullable<ClusterOptions['sites']> = {},
  ): Promise<DirectoryLab> {
    const backups = sharedBackups();
    const made = await ensureDirectoryLayers(newer.length > 0 ? 'bookworm' : undefined);
    const all = [...nodes, 'app'];
    const layers = Object.fromEntries(
      all.map((name) => [name, bare.includes(name) ? made.bare : made.installed]),
    );
    for (const name of newer) layers[name] = (await ensureDirectoryLayers('trixie')).installed;
    return new DirectoryLab(
      await createCluster({ nodes: all, layers, sites, shared: { '/mnt/backups': backups } }),
    );
  }

  /** Applies one spec with these parts, and returns the command's output. */
  async apply(parts: readonly ReturnType<Subject['spec']>[], check = true): Promise<string> {
    const spec = `cluster: shoal
network: { encryption: external }
rollout: { strategy: all-at-once, nodeDeadline: 10m }
create:
  secrets: [${parts.flatMap(({ secrets }) => secrets).join(', ')}]
  certificates: { ${parts.flatMap(({ certificates }) => certificates).join(', ')} }
services:
${parts.map(({ services }) => services.trimEnd().replace(/^/gm, '  ')).join('\n')}
`;
    const { stdout, stderr } = await this.cluster.apply(spec, 'test', { check, timeoutMs: 600_000 });
    return stdout + stderr;
  }

  /** Waits until `shoal status` has a notice like this, and returns its text. */
  notice(pattern: RegExp): Promise<string> {
    const find = async (): Promise<string | undefined> =>
      (await this.cluster.ask<StatusView>('status')).notices.find(({ text }) => pattern.test(text))?.text;
    return this.cluster.lab.waitFor(find, {
      what: `a notice like ${pattern}`,
      timeoutMs: 120_000,
      intervalMs: 2000,
    });
  }

  /** Waits until `shoal status` shows a backup of the service, and returns that line. */
  backupLine(service: string): Promise<string> {
    const line = new RegExp(`${service}: last one .*`);
    const find = async () => line.exec((await this.cluster.shoal(['status'])).stdout)?.[0];
    return this.cluster.lab.waitFor(find, {
      what: `a backup of ${service}`,
      timeoutMs: 180_000,
      intervalMs: 2000,
    });
  }

  /** The last lines of these units' logs, for failed tests. */
  async journals(units: string): Promise<string> {
    const script = `journalctl -u "${units}" -n 40 --no-pager | cut -c 1-300`;
    const logs = this.cluster.nodes
      .filter((node) => node.running)
      .map(async (node) => `--- ${node.name}\n${(await node.exec(script, { check: false })).stdout}`);
    return (await Promise.all(logs)).join('\n');
  }
}

/** Operations in words. */
export function described({ confirmed, failed, retried, lost, longestGap }: Operations): string {
  return `${longestGap.toFixed(1)} s without a write; ${confirmed} confirmed, ${retried} retried, ${failed} failed, ${lost} lost`;
}
