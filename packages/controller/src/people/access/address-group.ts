import { readNetwork } from '@shoal/common';

/** What rate limits count: an IPv4 address, or an IPv6 /64 network, because one client often has a whole one. */
export function addressGroup(address: string): string {
  const plain = address.replace(/%.*/, '');
  const own = readNetwork(plain);
  return (own?.family === 6 ? readNetwork(`${plain}/64`) : own)?.text ?? address;
}
