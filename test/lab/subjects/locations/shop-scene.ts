import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Cluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';
import type { Lab } from '../../machine/lab.js';
import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';
import { askNode } from '../console/recipe-steps.js';

const sources = join(import.meta.dirname, '../../../../lab/subjects/locations');
export const shopFile: string = join(sources, 'shop.py');

/** What each visitor sends over HTTPS. */
export const secrets: readonly string[] = ['password=hunter2', 'session=biscuit'];

/** Has PostgreSQL and HAProxy. The agent has to install WireGuard itself. */
export async function ensureSiteLayers(): Promise<string> {
  const installed = [
    'postgresql',
    'etcd-server',
    'python3-etcd',
    'stunnel4',
    'patroni',
    'pgbackrest',
    'haproxy',
    'socat',
  ];
  const repository = await ensureRepositoryLayer('sites', [
    ...installed,
    'default-jre-headless',
    'wireguard-tools',
    'wireguard-go',
  ]);
  return ensurePreinstalledLayers('sites-installed', repository, {
    packages: installed,
    units: ['etcd', 'patroni', 'haproxy'],
  });
}

/** A request that writes a row. Times are milliseconds since the epoch. */
export interface Order {
  /** Of the load balancer. */
  readonly address: string;
  readonly id: string;
  readonly began: number;
  readonly ended: number;
  /** The one that confirmed it. */
  readonly node?: string;
  readonly error?: string;
}

function python({ fabric }: Lab, ...args: string[]) {
  const [command = '', ...enter] = fabric.enter();
  const child = spawn(command, [...enter, 'python3', ...args], { stdio: ['pipe', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  const stop = async (): Promise<void> => {
    child.stdin.end();
    await closed;
  };
  return { lines: createInterface(child.stdout), stop };
}

/** Starts visitors of each of these hosts, who add to `orders`. Resolves with what stops them. */
export async function startVisitors(
  { lab, shoal }: Cluster,
  hosts: readonly Host[],
  orders: Order[],
): Promise<() => Promise<void>> {
  const { stdout: ca } = await shoal(['certificate', 'ca']);
  const { lines, stop } = python(lab, shopFile, 'visit', ca, ...hosts.map(({ address }) => address));
  lines.on('line', (line) => orders.push(JSON.parse(line) as Order));
  return stop;
}

/** Waits until each of these hosts has confirmed this many orders that began from now on. */
export async function served(
  lab: Lab,
  orders: readonly Order[],
  hosts: readonly Host[],
  count = 3,
): Promise<void> {
  const since = Date.now();
  const check = (): boolean => {
    for (const { name, address } of hosts) {
      const own = orders.filter((one) => one.address === address && one.began >= since);
      if (own.filter(({ node }) => node).length < count) throw new Error(`${name}: ${own.at(-1)?.error}`);
    }
    return true;
  };
  await lab.waitFor(check, { what: 'confirmed orders', timeoutMs: 180_000 });
}

/** The confirmed orders that the database doesn't have. */
export async function lostOrders(cluster: Cluster, host: Host, orders: readonly Order[]): Promise<Order[]> {
  const confirmed = orders.filter(({ node }) => node);
  const stored = new Set(JSON.parse(await askNode(cluster, host, 'https://shop.example/orders')) as string[]);
  return confirmed.filter(({ id }) => !stored.has(id));
}

/** `3 of 200 requests failed`, with the reasons. */
export function failuresText(orders: readonly Order[]): string {
  const errors = orders.flatMap(({ error }) => error?.trim() ?? []);
  return `${errors.length} of ${orders.length} requests failed${errors.length > 0 ? `: ${[...new Set(errors)].join('; ')}` : ''}`;
}

/** What an eavesdropper on the network saw. */
export interface Capture {
  /** How many packets had one of the words. */
  readonly revealing: number;
  /** The ports that nodes used between each other, sorted. */
  readonly ports: readonly number[];
}

/** Reads all packets in the lab during `work`. */
export async function capture(
  { lab, nodes }: Cluster,
  words: readonly string[],
  work: () => Promise<unknown>,
): Promise<Capture> {
  const { lines, stop } = python(lab, join(sources, 'capture.py'), ...words);
  await once(lines, 'line');
  const result = once(lines, 'line');
  await work().finally(stop);
  const seen = JSON.parse((await result)[0]) as Record<'words' | 'flows', Record<string, number>>;
  const addresses = new Set(
    nodes.flatMap(({ address, privateAddress = address }) => [address, privateAddress]),
  );
  const ports = Object.keys(seen.flows).flatMap((flow) => {
    const [from = '', to = '', source, destination] = flow.split(' ');
    // A server learns that a neighbor's connection has ended only when it next sends on it.
    const isReplyToNeighbor =
      Number(source) < Number(destination) && nodes.some(({ privateAddress }) => privateAddress === to);
    if (isReplyToNeighbor || !addresses.has(from) || !addresses.has(to)) return [];
    return Math.min(Number(source), Number(destination));
  });
  return {
    revealing: Object.values(seen.words).reduce((sum, count) => sum + count, 0),
    ports: [...new Set(ports)].sort((a, b) => a - b),
  };
}

/** The TCP ports that a node listens on, and that `stranger` can connect to. */
export async function reachablePorts(stranger: Host, node: Host): Promise<number[]> {
  const { stdout } = await node.exec('ss -Hltn');
  const ports = [...new Set(stdout.match(/(?<=:)\d+(?= )/g))];
  const script =
    'for port; do timeout 2 bash -c "< /dev/tcp/$0/$port" 2> /dev/null && echo $port; done; true';
  const open = await stranger.exec(['bash', '-c', script, node.address, ...ports], { timeoutMs: 120_000 });
  return (open.stdout.match(/\d+/g) ?? []).map(Number).sort((a, b) => a - b);
}
