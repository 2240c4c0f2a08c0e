import { isIPv6 } from 'node:net';
import { readNetwork } from '@shoal/common';

const byte = String.raw`(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)`;
/** Its group has the first three bytes. It runs for each request, and is many times faster than `readNetwork`. */
const ipv4 = new RegExp(String.raw`^(?:::ffff:)?((?:${byte}\.){3})${byte}$`, 'i');

/** The network of a client's IP address: /24 or, for IPv6, /48. Undefined if it isn't an address. */
export function clientNetwork(client: string): string | undefined {
  const prefix = ipv4.exec(client)?.[1];
  if (prefix !== undefined) return `${prefix}0/24`;
  return isIPv6(client) ? readNetwork(`${client.replace(/%.*/, '')}/48`)?.text : undefined;
}
