import { isIP } from 'node:net';
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import {
  formatAddress,
  ipv6OnlyAddress,
  isPublicAddress,
  outwardAddresses,
  parseAddress,
  routedAddress,
} from '@shoal/common';
import type { AgentConfig } from '../host/config.js';
import { confirmedAddress, type NodeIdentity } from '../trust/enroll/stored-identity.js';

/** Settings that determine the address. */
export interface AddressHints {
  /** gossip.listen */
  readonly listen: string;
  /** gossip.advertise */
  readonly advertise?: string;
  /** The IP address that an operator chose; empty: none. It comes first, as long as the host has it. */
  readonly chosen?: string;
  /** host:port of the controller. The network that leads there is used if there are several. */
  readonly controller?: string;
}

/** The settings in the agent's configuration, with the address at which a controller that moved was last reached. */
export function addressHints({ gossip, cluster }: AgentConfig, identity?: NodeIdentity): AddressHints {
  if (cluster === undefined) return gossip;
  return {
    ...gossip,
    ...(identity?.chosenAddress ? { chosen: identity.chosenAddress } : {}),
    controller: confirmedAddress(identity?.controller, cluster.controller) ?? cluster.controller,
  };
}

/**
 * The address at which other nodes reach this node's gossip, host:port. It is the chosen or configured one,
 * otherwise the one that it listens on. If that is every address, it is the source address of packets to the
 * controller, or else the first one that isn't loopback.
 */
export async function ownAddress(
  hints: AddressHints,
  addresses: () => readonly string[] = hostAddresses,
): Promise<string> {
  const { host, port } = parseAddress(hints.listen);
  const chosen = usableChoice(hints, addresses);
  if (chosen !== undefined) return formatAddress({ host: chosen, port });
  if (hints.advertise !== undefined) return hints.advertise;
  if (host !== '0.0.0.0' && host !== '::') return hints.listen;
  const routed = hints.controller === undefined ? undefined : await routedAddress(hints.controller);
  return formatAddress({ host: routed ?? ipv6OnlyAddress() ?? firstAddress() ?? '127.0.0.1', port });
}

/** The chosen address, if the host has it and the gossip listens on it. */
export function usableChoice(
  { chosen, listen }: AddressHints,
  addresses: () => readonly string[],
): string | undefined {
  if (!chosen || !addresses().includes(chosen)) return undefined;
  const { host } = parseAddress(listen);
  return host === chosen || host === '::' || (host === '0.0.0.0' && !chosen.includes(':'))
    ? chosen
    : undefined;
}

/** The interface of the tunnel between nodes. It repeats an address of another interface. */
export const tunnelInterface = 'shoal0';

/** All present addresses of the host. */
export function hostAddresses(): string[] {
  return interfaces().map(({ address }) => address);
}

/** The host's first private address of the same family as `like`, except those for containers and virtual machines. */
export function privateCardAddress(like: string): string | undefined {
  return outwardAddresses().find((one) => isIP(one) === isIP(like) && !isPublicAddress(one));
}

function firstAddress(): string | undefined {
  return interfaces().find(({ family, internal }) => family === 'IPv4' && !internal)?.address;
}

function interfaces(): NetworkInterfaceInfo[] {
  const { [tunnelInterface]: _, ...others } = networkInterfaces();
  return Object.values(others).flatMap((addresses) => addresses ?? []);
}
