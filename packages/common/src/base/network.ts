import { isIP } from 'node:net';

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
/** Where IPv4 is in IPv6: `::ffff:0:0/96`. */
const mapped = 0xffffn;

const shortened = (address: string): string => new URL(`http://[${address}]`).hostname.slice(1, -1);

function valueOfV6(address: string): bigint {
  const [before = [], after = []] = shortened(address)
    .split('::')
    .map((part) => (part === '' ? [] : part.split(':')));
  const groups = [...before, ...Array<string>(8 - before.length - after.length).fill('0'), ...after];
  return BigInt(`0x${groups.map((group) => group.padStart(4, '0')).join('')}`);
}

function networkOf(family: 4 | 6, value: bigint, prefix: number): Network {
  if (family === 6 && prefix >= 96 && value >> 32n === mapped)
    return networkOf(4, value & 0xffff_ffffn, prefix - 96);
  const free = BigInt(widths[family] - prefix);
  const first = (value >> free) << free;
  const address =
    family === 4
      ? [24n, 16n, 8n, 0n].map((shift) => (first >> shift) & 255n).join('.')
      : shortened(
          first
            .toString(16)
            .padStart(32, '0')
            .replace(/.{4}(?!$)/g, '$&:'),
        );
  return { text: `${address}/${prefix}`, family, prefix, first, last: first + (1n << free) - 1n };
}

/** Reads an address or a network. Bits after the prefix are dropped. Undefined if it is neither. */
export function readNetwork(text: string): Network | undefined {
  const [, address = '', length] = /^([0-9a-f:.]+)(?:\/(\d{1,3}))?$/i.exec(text.trim()) ?? [];
  const family = isIP(address);
  if (family !== 4 && family !== 6) return undefined;
  const prefix = length === undefined ? widths[family] : Number(length);
  if (prefix > widths[family]) return undefined;
  const value =
    family === 6
      ? valueOfV6(address)
      : address.split('.').reduce((sum, part) => (sum << 8n) + BigInt(part), 0n);
  return networkOf(family, value, prefix);
}

export function overlaps(a: Network, b: Network): boolean {
  return a.family === b.family && a.first <= b.last && b.first <= a.last;
}
