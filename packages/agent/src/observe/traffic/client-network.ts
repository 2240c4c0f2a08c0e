import { isIPv6 } from 'node:net';

const byte = String.raw`(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)`;
/** Its group has the first three bytes. */
const ipv4 = new RegExp(String.raw`^(?:::ffff:)?((?:${byte}\.){3})${byte}$`, 'i');

/** The network of a client's IP address: /24 or, for IPv6, /48. Undefined if it isn't an address. */
export function clientNetwork(client: string): string | undefined {
  const prefix = ipv4.exec(client)?.[1];
  if (prefix !== undefined) return `${prefix}0/24`;
  if (!isIPv6(client)) return undefined;
  const [left = '', right = ''] = client.split('::');
  const [first, last] = [groupsOf(left), groupsOf(right)];
  const zeros = new Array<string>(Math.max(0, 8 - first.length - last.length)).fill('0');
  const network = [...first, ...zeros, ...last].slice(0, 3).join(':');
  return `${network.replace(/(?:^|:)0(?::0)*$/, '')}::/48`;
}

/** Without leading zeros, so that each address has one form. */
function groupsOf(text: string): string[] {
  return text === '' ? [] : text.split(':').map((group) => group.toLowerCase().replace(/^0+(?=.)/, ''));
}
