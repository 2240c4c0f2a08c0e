import { isIP } from 'node:net';
import { loadIpaddr } from './lazy.js';

/** A range of IP addresses. */
export interface Network {
  /** Normalized, with the prefix length: `192.0.2.0/24`. */
  readonly text: string;
  readonly family: 4 | 6;
  readonly prefix: number;
  readonly first: bigint;
  readonly last: bigint;
}

const widths = { 4: 32, 6: 128 } as const;

/** Reads an address or a network. Bits after the prefix are dropped. Undefined if it is neither. */
export function readNetwork(text: string): Network | undefined {
  const [, address = '', length] = /^([0-9a-f:.]+)(?:\/(\d{1,3}))?$/i.exec(text.trim()) ?? [];
  // The library would also take octal and shortened forms, such as 010.1.
  const family = isIP(address);
  if (family !== 4 && family !== 6) return undefined;
  const prefix = length === undefined ? widths[family] : Number(length);
  if (prefix > widths[family]) return undefined;
  const ipaddr = loadIpaddr();
  const start = (family === 4 ? ipaddr.IPv4 : ipaddr.IPv6).networkAddressFromCIDR(`${address}/${prefix}`);
  if (start instanceof ipaddr.IPv6 && start.isIPv4MappedAddress())
    return readNetwork(`${start.toIPv4Address()}/${prefix - 96}`);
  const first = BigInt(`0x${Buffer.from(start.toByteArray()).toString('hex')}`);
  const last = first + (1n << BigInt(widths[family] - prefix)) - 1n;
  return { text: `${start}/${prefix}`, family, prefix, first, last };
}

export function overlaps(a: Network, b: Network): boolean {
  return a.family === b.family && a.first <= b.last && b.first <= a.last;
}
