import { BlockList, isIP } from 'node:net';
import type { ProxySettings } from './proxy-settings.js';

const loopback = ['localhost', '127.0.0.0/8', '::1'];

const hostOf = (url: URL): string => url.hostname.replace(/^\[|\]$|\.$/g, '');
/** Also if it is the scheme's default. */
export const portOfUrl = (url: URL): string => url.port || (url.protocol === 'https:' ? '443' : '80');
const familyOf = (address: string) => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

/** `entry`: a domain, which includes its subdomains, an address, or `*`; each with an optional port. */
export function matchesHost(url: URL, entry: string): boolean {
  const [, name = entry, port = portOfUrl(url)] = /^(\[.+\]|[^:]+):(\d+)$/.exec(entry) ?? [];
  const domain = name.replace(/^\*?\.|^\[|\]$|\.$/g, '').toLowerCase();
  const isSame = hostOf(url) === domain && !name.startsWith('*');
  return port === portOfUrl(url) && (name === '*' || isSame || hostOf(url).endsWith(`.${domain}`));
}

function isExcepted(url: URL, entry: string): boolean {
  const [address = '', bits] = entry.split('/');
  if (isIP(address) === 0) return matchesHost(url, entry);
  const network = new BlockList();
  network.addSubnet(address, Number(bits ?? (isIP(address) === 6 ? 128 : 32)), familyOf(address));
  return network.check(hostOf(url), familyOf(hostOf(url)));
}

/** Whether a request goes directly: to loopback, or to an entry of `ProxySettings.except`. */
export function bypassesProxy(url: URL, except: readonly string[] = []): boolean {
  return [...loopback, ...except].some((entry) => isExcepted(url, entry));
}

/** The variables that give programs a proxy, in both spellings. They contain the password. */
export function proxyVariables(
  { url, user, except = [] }: ProxySettings,
  password = '',
): Record<string, string> {
  const proxy = new URL(url);
  const login = user === undefined ? '' : `${encodeURIComponent(user)}:${encodeURIComponent(password)}@`;
  // Programs disagree about the default port, and about a dot or star before a domain.
  const address = `${proxy.protocol}//${login}${proxy.hostname}:${portOfUrl(proxy)}`;
  const direct = ['localhost', '127.0.0.1', '::1', ...except.map((entry) => entry.replace(/^\*?\./, ''))];
  const variables = { http_proxy: address, https_proxy: address, no_proxy: [...new Set(direct)].join(',') };
  return Object.fromEntries(
    Object.entries(variables).flatMap(([name, value]) => [
      [name, value],
      [name.toUpperCase(), value],
    ]),
  );
}

/** Variables as lines that both sh and systemd's `EnvironmentFile` read. */
export function environmentLines(variables: Readonly<Record<string, string>>): string {
  return Object.entries(variables)
    .map(([name, value]) => `${name}="${value.replace(/["$`\\]/g, '\\$&')}"\n`)
    .join('');
}
