import type { MemberView, NodeView } from '@shoal/common';
import type { TestLicense } from '@shoal/common/testing';
import type { CommandOptions, CommandResult } from '../machine/command.js';
import type { Host } from '../machine/host.js';
import { createLab, type Lab, type LabOptions } from '../machine/lab.js';
import { ensureInstalledLayer } from './installed-layer.js';
import { labVendor } from './license.js';
import { installShoal, packagesDirectory, packagesMount } from './shoal.js';

/** What a cluster consists of. Nodes have the names of their `sites`, and announce the address in front of a NAT. */
export interface ClusterOptions extends Pick<LabOptions, 'isPublic' | 'isStranger' | 'sites' | 'volumes'> {
  /** Names of the nodes. Default: `node1`, `node2`, `node3`. */
  nodes?: readonly string[];
  /** Names of further hosts, on which nothing is installed. */
  spares?: readonly string[];
  /** Additional read-only directories of this machine on each host: path there → path here. */
  binds?: Readonly<Record<string, string>>;
  /** As in `createLab`. */
  shared?: Readonly<Record<string, string>>;
  /** As in `createLab`. On nodes, Shoal is installed above them. */
  layers?: Readonly<Record<string, string>>;
  /** As in `createLab`. */
  containers?: boolean;
  /** As in `createLab`. */
  memoryDisks?: boolean;
  /** The cluster's license; `null`: none, the free tier. Default: enterprise, without limits. */
  license?: TestLicense | null;
  /** Runs for the controller's host and each node, before Shoal starts there. */
  prepare?: (host: Host) => Promise<void>;
}

/** A controller and its nodes, each on its own host, installed from packages and joined by token. */
export interface Cluster {
  readonly lab: Lab;
  readonly controller: Host;
  readonly nodes: readonly Host[];
  /** Installs a license from the lab's vendor. The newest one applies. */
  license(license?: TestLicense): Promise<CommandResult>;
  /** Runs `shoal ARGS` on the controller's host. */
  shoal(args: readonly string[], options?: CommandOptions): Promise<CommandResult>;
  /** The output of `shoal ARGS --json`, with the type of the operation's view in `@shoal/common`. */
  ask<T>(...args: string[]): Promise<T>;
  /** Applies a spec and waits until its rollout ends. With the option `{ check: false }` it may fail. */
  apply(spec: string, reason: string, options?: CommandOptions): Promise<CommandResult>;
  /** The gossip members as seen by the controller or this node's agent: name → state. */
  members(seenBy?: Host): Promise<Record<string, string>>;
  /** The same with all details of each member. */
  view(seenBy?: Host): Promise<readonly MemberView[]>;
  /** The controller's view of a node. */
  node(host: Host): Promise<NodeView>;
  /** Adds a blueprint to the controller's directory (file name → text). Only possible once per cluster. */
  addBlueprint(name: string, files: Readonly<Record<string, string>>): Promise<void>;
  /** The last log lines of Shoal's processes on each running host, for failed tests. */
  journals(): Promise<string>;
  destroy(): Promise<void>;
}

/** Boots the hosts, installs Shoal on them, and returns when all nodes are linked and all members alive. */
export async function createCluster(options: ClusterOptions = {}): Promise<Cluster> {
  const names = options.nodes ?? ['node1', 'node2', 'node3'];
  const binds = { [packagesMount]: packagesDirectory(), ...options.binds };
  const { isPublic = false, isStranger = false, sites = {} } = options;
  const lab = await createLab({
    isPublic,
    isStranger,
    sites,
    hosts: ['controller', ...names, ...(options.spares ?? [])],
    binds,
    shared: options.shared ?? {},
    containers: options.containers ?? false,
    memoryDisks: options.memoryDisks ?? false,
    volumes: options.volumes ?? {},
    layers: await layersOf(names, options.layers ?? {}),
  });
  for (const name of ['controller', ...names]) await options.prepare?.(lab.host(name));
  return await form(clusterOf(lab, 'controller', names), options);
}

/** Forms another cluster from spare hosts of a lab. The nodes need a layer with `shoal` and `shoal-agent`. */
export function addCluster(lab: Lab, controller: string, nodes: readonly string[]): Promise<Cluster> {
  return form(clusterOf(lab, controller, nodes), {});
}

async function form(cluster: Cluster, { license, sites = {} }: ClusterOptions): Promise<Cluster> {
  try {
    await startController(cluster);
    if (license !== null) await cluster.license(license);
    if (cluster.nodes.length > 0) await join(cluster, sites);
    return cluster;
  } catch (error) {
    const journals = await cluster.journals();
    await cluster.destroy();
    throw new Error(`the cluster didn't form: ${(error as Error).message}\n${journals}`);
  }
}

function clusterOf(lab: Lab, controllerName: string, names: readonly string[]): Cluster {
  const controller = lab.host(controllerName);
  const nodes = names.map((name) => lab.host(name));
  const shoal: Cluster['shoal'] = (args, options) => controller.exec(['shoal', ...args], options);
  const ask = async <T>(...args: string[]): Promise<T> =>
    JSON.parse((await shoal([...args, '--json'])).stdout) as T;
  const view: Cluster['view'] = async (seenBy) => {
    if (seenBy === undefined) return await ask<MemberView[]>('members');
    const { stdout } = await seenBy.exec(['shoal', 'members', '--local', '--json']);
    return JSON.parse(stdout) as MemberView[];
  };
  return {
    lab,
    controller,
    nodes,
    shoal,
    async license(license) {
      await controller.write('/root/license', await (await labVendor()).issue(license));
      return await shoal(['license', 'install', '/root/license']);
    },
    ask,
    async apply(spec, reason, options) {
      await controller.write('/root/cluster.yaml', spec);
      const args = ['apply', '/root/cluster.yaml', '--yes', '--reason', reason];
      return await shoal(args, { timeoutMs: 300_000, ...options });
    },
    async members(seenBy) {
      return Object.fromEntries((await view(seenBy)).map((member) => [member.name, member.state]));
    },
    view,
    node: (host) => ask<NodeView>('node', 'show', host.name),
    async addBlueprint(name, files) {
      const directory = '/etc/shoal/blueprints';
      for (const [file, text] of Object.entries(files))
        await controller.write(`${directory}/${name}/${file}`, text);
      await controller.exec(`echo "blueprints: [${directory}]" >> /etc/shoal/controller.yaml`);
      await controller.exec('systemctl restart shoal-controller');
      const up = async (): Promise<boolean> => (await shoal(['status'], { check: false })).code === 0;
      await lab.waitFor(up, { what: 'the controller with its new blueprint' });
    },
    async journals() {
      return (await Promise.all(lab.hosts.filter((host) => host.running).map(lastLogLines))).join('\n');
    },
    destroy: () => lab.destroy(),
  };
}

/** The controller's own package is installed on its running host, because it starts the controller. */
async function layersOf(
  nodes: readonly string[],
  more: Readonly<Record<string, string>>,
): Promise<Record<string, string>> {
  const layers: Record<string, string> = { controller: await ensureInstalledLayer(['shoal']), ...more };
  for (const name of nodes) layers[name] = await ensureInstalledLayer(['shoal', 'shoal-agent'], more[name]);
  return layers;
}

async function startController({ lab, controller }: Cluster): Promise<void> {
  await installShoal(controller, 'shoal-controller');
  await lab.waitFor(async () => (await controller.exec('shoal status')).code === 0, {
    what: 'the controller',
  });
}

async function join(cluster: Cluster, sites: NonNullable<ClusterOptions['sites']>): Promise<void> {
  const { lab, controller, nodes } = cluster;
  const made = await cluster.shoal(['token', 'create', '--uses', String(nodes.length)]);
  const config = `cluster:\n  controller: ${controller.name}:9898\n  token: ${made.stdout.trim()}\n`;
  for (const node of nodes) {
    const site = Object.keys(sites).find((name) => sites[name]?.hosts.includes(node.name));
    const place = site ? `node: { site: ${site} }\n` : '';
    const gossip = node.privateAddress ? `gossip: { advertise: "${node.address}:9896" }\n` : '';
    await node.write('/etc/shoal/agent.yaml', config + place + gossip, 0o600);
    await node.exec('systemctl enable --now shoal-agent');
  }
  const complete = async (): Promise<boolean> => {
    const linked = await cluster.ask<NodeView[]>('node', 'ls');
    const states = Object.values(await cluster.members());
    const alive = states.filter((state) => state === 'alive').length;
    return linked.filter((node) => node.connected).length === nodes.length && alive === nodes.length + 1;
  };
  await lab.waitFor(complete, { what: 'all nodes to be linked and all members alive', timeoutMs: 60_000 });
}

async function lastLogLines(host: Host): Promise<string> {
  const journal = await host.exec('journalctl -u "shoal-*" -n 20 -o cat --no-pager', { check: false });
  return `--- ${host.name}\n${journal.stdout}`;
}
