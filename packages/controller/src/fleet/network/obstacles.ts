import { isIP } from 'node:net';
import { isExposed, listed, type NetworkPlan, plainText } from '@shoal/common';
import type { NetworkNode } from './network-node.js';

/** Linux takes the source ports of connections from here on. */
export const firstSourcePort = 32_768;

/** An obstacle counts once it has lasted this long. A new tunnel takes some seconds, and so does an agent's restart. */
export const graceMs = 20_000;

const namesOf = (nodes: readonly NetworkNode[]): string =>
  listed(
    nodes.map(({ name }) => name),
    3,
  );

function about(nodes: readonly NetworkNode[], text: (names: string) => string): string[] {
  return nodes.length === 0 ? [] : [text(namesOf(nodes))];
}

/** No phase begins or ends without them, except a trial. */
export function offlineNodes(nodes: readonly NetworkNode[]): string[] {
  const offline = nodes.filter(({ isConnected }) => !isConnected);
  const [verb, them] = offline.length === 1 ? ['is', 'it'] : ['are', 'them'];
  return about(
    offline,
    (names) => `${names} ${verb} offline. Start ${them}, or remove ${them} from the cluster`,
  );
}

/** Why connected nodes can't take part in a tunnel. */
export function unfitNodes(nodes: readonly NetworkNode[]): string[] {
  const connected = nodes.filter(({ isConnected }) => isConnected);
  const users = new Map<string, number>();
  for (const { address } of connected) users.set(address, (users.get(address) ?? 0) + 1);
  const [four, six] = [4, 6].map((family) => connected.filter(({ address }) => isIP(address) === family));
  return [
    ...about(
      connected.filter(({ state }) => state === undefined),
      (names) => `The agent is outdated on ${names}. Run: shoal upgrade`,
    ),
    ...about(
      connected.filter(({ state, isAble }) => state !== undefined && !isAble),
      (names) => `The agent on ${names} needs systemd, and the right to change the network (CAP_NET_ADMIN)`,
    ),
    ...about(
      connected.filter(({ address }) => !isExposed(address) || users.get(address) !== 1),
      (names) => `Each node needs an address of its own that others can reach. Change that of ${names}`,
    ),
    ...about(
      connected.filter(({ port }) => port >= firstSourcePort),
      (names) => `The gossip's port on ${names} must be below ${firstSourcePort}. Change it in agent.yaml`,
    ),
    ...(four?.length && six?.length
      ? [`All nodes must use one IP version, but ${namesOf(four)} has IPv4 and ${namesOf(six)} IPv6`]
      : []),
  ];
}

/** What connected nodes have found wrong with their tunnels to each other. */
export function tunnelProblems(
  nodes: readonly NetworkNode[],
  { port, mtu }: Pick<NetworkPlan, 'port' | 'mtu'>,
): string[] {
  const connected = nodes.filter(({ isConnected }) => isConnected);
  const working = new Set(connected.flatMap(({ name, state }) => (state?.problem ? [] : name)));
  const between = (cause: string, text: (pairs: string) => string): string[] => {
    const pairs = connected.flatMap(({ name, state }) =>
      (state?.failures ?? [])
        .filter((one) => one.cause === cause && working.has(one.node))
        .map(({ node }) => [name, node].sort().join(' and ')),
    );
    return pairs.length === 0 ? [] : [text(listed([...new Set(pairs)].sort(), 3, '; '))];
  };
  const failing = connected.filter(({ name }) => !working.has(name));
  return [
    ...about(
      failing,
      (names) =>
        `Setting up the network failed on ${names}: ${plainText(failing[0]?.state?.problem ?? '', 400)}`,
    ),
    ...between(
      'handshake',
      (pairs) => `There is no tunnel between ${pairs}. Allow UDP port ${port} between them`,
    ),
    ...between(
      'answer',
      (pairs) =>
        `The tunnel between ${pairs} carries no probes. Allow UDP port ${port}, and all input on the interface shoal0`,
    ),
    ...between(
      'size',
      (pairs) =>
        `The tunnel between ${pairs} loses packets of ${mtu} bytes. Set a lower network.mtu in the spec`,
    ),
  ];
}
