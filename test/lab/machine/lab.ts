import { cacheDirectory, withBase } from './base.js';
import { Fabric } from './fabric.js';
import { fetchFrom, type LabRequest, type LabResponse } from './fetch.js';
import { Host } from './host.js';
import { onExit } from './on-exit.js';
import { registerRun, removeRun, sweepDeadRuns } from './run-record.js';
import { type WaitOptions, waitFor } from './wait-for.js';

export type { CommandOptions, CommandResult } from './command.js';
export type { LabRequest, LabResponse } from './fetch.js';
export { Host } from './host.js';
export { type WaitOptions, waitFor } from './wait-for.js';

/** Options of a lab. */
export interface LabOptions {
  /** How many hosts (`host1`, `host2`, …), or their names. */
  hosts: number | readonly string[];
  /** Read-only directories of this machine on each host: path there → path here. */
  binds?: Readonly<Record<string, string>>;
  /** The same, but writable, like a network file system. */
  shared?: Readonly<Record<string, string>>;
  /** Files above the base for some hosts: host name → overlay directory. */
  layers?: Readonly<Record<string, string>>;
  /** Prepares all hosts for podman; `ensureContainersLayers` has its packages. Default: false. */
  containers?: boolean;
  /** Gives each host a file system of its own in memory, so that `fillDisk` works. Default: false. */
  memoryDisks?: boolean;
  /** A second disk for some hosts, which can hang: host name → where it is mounted. */
  volumes?: Readonly<Record<string, string>>;
  /** The hosts' addresses are public ones, in 203.0.113.0/24. Default: false. */
  isPublic?: boolean;
  /** Shoal's firewall treats the lab's own connections like anyone's. Default: they pass it, so that tests can ask any port. */
  isStranger?: boolean;
  /** By name. Hosts without one are at the center of the network, like the lab itself. */
  sites?: Readonly<Record<string, LabSite>>;
}

/** Hosts at one provider. */
export interface LabSite {
  readonly hosts: readonly string[];
  /** Their private network behind 1:1 NAT: see `Fabric.translate`. Default: no NAT. */
  readonly nat?: string;
  /** To the center, in each direction. Two sites with 7.5 have a round trip of 30 ms. Default: none. */
  readonly delayMs?: number;
}

/** Real hosts in their own network on this machine, with methods to cause faults. */
export interface Lab {
  /** In the requested order. */
  readonly hosts: readonly Host[];
  /** The network; `fabric.exec` runs a command in it that can reach all the hosts. */
  readonly fabric: Fabric;
  /** The host of this name. */
  host(name: string): Host;
  /** An HTTP request from inside the network. */
  fetch(url: string, request?: LabRequest): Promise<LabResponse>;
  /** Cuts the connection between two hosts; with `oneWay`, only from the first to the second. */
  cut(from: Host, to: Host, options?: { oneWay?: boolean }): Promise<void>;
  /** Restores the connection between two hosts, of one isolated host, or (no argument) everything. */
  heal(one?: Host, other?: Host): Promise<void>;
  /** Disconnects a host from the network. */
  isolate(host: Host): Promise<void>;
  /** Waits until the condition is true, see `waitFor`. */
  waitFor<T>(condition: () => T | Promise<T>, options: WaitOptions): Promise<NonNullable<T>>;
  /** Removes the lab. This also happens automatically when the process ends. */
  destroy(): Promise<void>;
}

/**
 * Starts hosts and returns when all of them are running: `const lab = await createLab({ hosts: 4 })`. Needs
 * root, Debian's `systemd-container debootstrap iproute2 nftables dpkg-dev`, and for the first run the
 * network. Also removes what dead runs left behind.
 * @throws Error that says what is missing or which host didn't start; nothing is left behind then
 */
export async function createLab(options: LabOptions): Promise<Lab> {
  if (process.getuid?.() !== 0)
    throw new Error('the lab needs root: it makes namespaces, mounts and containers');
  sweepDeadRuns();
  const names = hostNames(options.hosts);
  const record = registerRun(cacheDirectory(), names, options.containers ?? false);
  const remove = onExit(() => removeRun(record));
  try {
    const fabric = new Fabric(record, options.isPublic, options.isStranger);
    const { binds = {}, shared = {}, memoryDisks = false, volumes = {} } = options;
    const hosts = names.map(
      (name, index) =>
        new Host(record, fabric, { name, index, binds, shared, memoryDisks, volumeAt: volumes[name] }),
    );
    await fabric.create();
    const etcHosts = [
      ...hosts.map(({ address, name }) => `${address} ${name}`),
      '127.0.0.1 localhost',
      '',
    ].join('\n');
    for (const host of hosts) await host.create(await withBase(options.layers?.[host.name]), etcHosts);
    for (const { hosts: members, nat, delayMs } of Object.values(options.sites ?? {})) {
      const own = hosts.filter(({ name }) => members.includes(name));
      if (nat !== undefined) await fabric.translate(own, nat);
      if (delayMs !== undefined) await fabric.delay(own, delayMs);
    }
    await Promise.all(hosts.map((host) => host.boot()));
    return assemble(hosts, fabric, remove);
  } catch (error) {
    remove();
    throw error;
  }
}

function assemble(hosts: Host[], fabric: Fabric, remove: () => void): Lab {
  return {
    hosts,
    fabric,
    host(name) {
      const found = hosts.find((host) => host.name === name);
      if (found === undefined)
        throw new Error(`no host "${name}"; there are ${hosts.map((host) => host.name)}`);
      return found;
    },
    fetch: (url, request) => fetchFrom(fabric, url, request),
    cut: (from, to, { oneWay = false } = {}) => fabric.cut(from, to, oneWay),
    async heal(one, other) {
      if (one !== undefined && other !== undefined) return await fabric.heal(one, other);
      if (one !== undefined) return await one.isolate(false);
      await fabric.healAll();
      for (const host of hosts) await host.isolate(false);
    },
    isolate: (host) => host.isolate(true),
    waitFor,
    async destroy() {
      remove();
    },
  };
}

function hostNames(hosts: number | readonly string[]): string[] {
  const names =
    typeof hosts === 'number' ? Array.from({ length: hosts }, (_, i) => `host${i + 1}`) : [...hosts];
  for (const name of names) {
    // Part of the names of namespaces, directories and cgroups.
    if (!/^[a-z][a-z0-9-]{0,30}$/.test(name) || name === 'fabric')
      throw new Error(`not a host's name: "${name}"`);
  }
  return names;
}
