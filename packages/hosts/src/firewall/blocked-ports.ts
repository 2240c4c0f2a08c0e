import { isIP, isIPv6 } from 'node:net';
import { type InboundPort, listed, readNetwork } from '@shoal/common';
import { type Frontend, frontendOf } from './commands.js';
import type { Firewall } from './read-firewall.js';
import { type Drop, dropOf, type InputChain, isInNetwork, type Packet } from './rules.js';

/** Ports of one service that one firewall blocks. Each line of `remedy` after the first is a command. */
export interface BlockedPorts {
  readonly text: string;
  readonly remedy: string;
}

/** A port that should be opened for a source. */
interface Blocked extends Pick<Packet, 'family' | 'source'> {
  readonly need: InboundPort;
  readonly drop: Drop;
  readonly frontend: Frontend;
}

/** More sources than this are replaced by their private network. */
const mostSources = 8;
const portsPerCommand = 15;
const privateNetworks = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', 'fc00::/7'];
const localDevice = /^(lo$|docker|podman|cni-|br-[0-9a-f]{12}|virbr|lxdbr)/;

const familyOf = (address: string): 4 | 6 => (isIPv6(address) ? 6 : 4);

function grouped<T>(items: readonly T[], keyOf: (item: T) => string): [T, ...T[]][] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const item of items) if (!groups.get(keyOf(item))?.push(item)) groups.set(keyOf(item), [item]);
  return [...groups.values()];
}

/** A packet from outside of the host's networks can arrive on any device, so all of them must drop it. */
function dropOnArrival(
  { addresses }: Firewall,
  input: InputChain,
  packet: Omit<Packet, 'device'>,
): Drop | undefined {
  const near = addresses.filter(({ network }) => isInNetwork(network, packet.source));
  const possible = near.length > 0 ? near : addresses.filter(({ device }) => !localDevice.test(device));
  const devices = possible.length > 0 ? [...new Set(possible.map(({ device }) => device))] : [undefined];
  const drops = devices.map((device) => dropOf(input, { ...packet, device }));
  return drops.includes(undefined) ? undefined : drops[0];
}

function privateNetworkOf({ addresses }: Firewall, source: string): string | undefined {
  const found = addresses.find(
    ({ network }) => isInNetwork(network, source) && privateNetworks.some((one) => isInNetwork(one, network)),
  );
  return found && readNetwork(found.network)?.text;
}

function blockedBy(firewall: Firewall, input: InputChain, need: InboundPort, own: string): Blocked[] {
  const { protocol, port, service } = need;
  const dropFrom = (source: string | undefined) =>
    dropOnArrival(firewall, input, { protocol, port, source, family: familyOf(source ?? own) });
  if (!need.fromEach && dropFrom(undefined) === undefined) return [];
  const isOwn = (source: string) =>
    source === own ||
    /^(127\.|::1$)/.test(source) ||
    firewall.addresses.some(({ network }) => network.startsWith(`${source}/`));
  const others = need.from.filter((source) => isIP(source) !== 0 && !isOwn(source));
  const widened = (source: string): string | undefined => {
    // Nodes that join later also need Shoal's ports, which are authenticated.
    if (service === '') return privateNetworkOf(firewall, source);
    return (others.length > mostSources && privateNetworkOf(firewall, source)) || source;
  };
  return (need.from.length === 0 && !need.fromEach ? [undefined] : others).flatMap((source) => {
    const drop = dropFrom(source);
    if (drop === undefined) return [];
    return {
      need,
      drop,
      frontend: frontendOf(input, drop),
      family: familyOf(source ?? own),
      source: source && widened(source),
    };
  });
}

function commandsFor(blocked: readonly Blocked[]): string[] {
  const groups = grouped(
    blocked,
    ({ need, source, drop }) => `${need.protocol} ${source} ${drop.chain} ${drop.path}`,
  );
  return groups.flatMap((group) => {
    const [{ need, family, source, drop, frontend }] = group;
    const ports = [...new Set(group.map((one) => one.need.port))].sort((a, b) => a - b);
    return grouped(ports, (port) => String(Math.floor(ports.indexOf(port) / portsPerCommand))).flatMap(
      (some) => frontend.commands({ protocol: need.protocol, ports: some, family, source }, drop),
    );
  });
}

function describe(blocked: readonly [Blocked, ...Blocked[]]): BlockedPorts {
  const [{ need, frontend, source }] = blocked;
  const names = new Set(
    blocked.map(({ need: { protocol, port, name } }) =>
      protocol === 'vrrp' ? 'VRRP' : `${port}/${protocol} (${name})`,
    ),
  );
  const owner = need.service === '' ? 'Shoal' : `service "${need.service}"`;
  const lead = need.fromEach
    ? 'Run as root on that host'
    : `If ${source ? 'the other nodes' : 'other hosts'} should connect, run as root on that host`;
  const keep = frontend.toKeep ? `, then ${frontend.toKeep} for the next boot` : '';
  return {
    text: `${frontend.name} blocks ${listed([...names], 8)} of ${owner}`,
    remedy: [`${lead}${keep}:`, ...new Set(commandsFor(blocked))].join('\n'),
  };
}

/** The needed ports that a host's firewall certainly blocks. `address`: the host's own in the cluster. */
export function blockedPorts(
  firewall: Firewall,
  needs: readonly InboundPort[],
  address: string,
): BlockedPorts[] {
  return firewall.inputs.flatMap((input) =>
    grouped(
      needs.flatMap((need) => blockedBy(firewall, input, need, address)),
      ({ need, frontend }) => `${frontend.name} ${need.service} ${need.fromEach} ${need.from.length > 0}`,
    ).map(describe),
  );
}
