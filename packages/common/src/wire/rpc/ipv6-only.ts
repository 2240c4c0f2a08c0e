import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { formatAddress, parseAddress } from './address.js';

type Interfaces = Readonly<
  Record<string, readonly Pick<NetworkInterfaceInfo, 'address' | 'internal'>[] | undefined>
>;

/** Bridges of containers and virtual machines, which have IPv4 addresses on any host, and the tunnel between nodes. */
const virtual = /^(podman|docker|cni|br-[0-9a-f]{12}$|virbr|lx[cd]br|incusbr|shoal)/;
/** Link-local addresses, and those of 464XLAT. */
const notRouted = /^(fe80:|169\.254\.|192\.0\.0\.)/;

/** The addresses at which other hosts might reach this one. */
export function outwardAddresses(interfaces: Interfaces = networkInterfaces()): string[] {
  return Object.entries(interfaces)
    .flatMap(([name, addresses = []]) => (virtual.test(name) ? [] : addresses))
    .flatMap(({ internal, address }) => (internal || notRouted.test(address) ? [] : address));
}

/** The host's first IPv6 address, if other hosts can reach it at no IPv4 address. */
export function ipv6OnlyAddress(interfaces?: Interfaces): string | undefined {
  const outward = outwardAddresses(interfaces);
  return outward.every((address) => address.includes(':')) ? outward[0] : undefined;
}

/** Turns `0.0.0.0:PORT` into `[::]:PORT`, which includes IPv4, for a host that needs it. */
export function withIPv6(listen: string, isNeeded: boolean = ipv6OnlyAddress() !== undefined): string {
  const { host, port } = parseAddress(listen);
  return isNeeded && host === '0.0.0.0' ? formatAddress({ host: '::', port }) : listen;
}
