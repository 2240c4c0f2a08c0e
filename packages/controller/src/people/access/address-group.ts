import { isIPv4, isIPv6 } from 'node:net';

/** What rate limits count: an IPv4 address, or an IPv6 /64 network, because one client often has a whole one. */
export function addressGroup(address: string): string {
  const plain = address.replace(/%.*/, '');
  const mapped = plain.replace(/^::ffff:/i, '');
  if (isIPv4(mapped)) return mapped;
  if (!isIPv6(plain)) return address;
  const canonical = new URL(`http://[${plain}]`).hostname.slice(1, -1);
  const [head = [], tail = []] = canonical.split('::').map((part) => part.split(':').filter(Boolean));
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill('0'), ...tail];
  return `${groups.slice(0, 4).join(':')}::/64`;
}
