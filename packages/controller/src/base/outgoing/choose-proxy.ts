import { globalAgent } from 'node:https';
import { BlockList, isIP } from 'node:net';
import { proxyOfHost } from '@shoal/common';
import type { ProxySettings } from '../config/proxy-settings.js';

/**
 * How a request reads `https_proxy` and the like if the setting `proxy` is absent. Installations rely on these
 * differences. `always`: as downloads on nodes do. `like-fetch` and `like-https`: only with `NODE_USE_ENV_PROXY`,
 * by the rules of these two clients of Node.js.
 */
export type ProxyVariables = 'never' | 'always' | 'like-fetch' | 'like-https';

const loopback = ['localhost', '127.0.0.0/8', '::1'];

const hostOf = (url: URL): string => url.hostname.replace(/^\[|\]$|\.$/g, '');
const portOf = (url: URL): string => url.port || (url.protocol === 'https:' ? '443' : '80');
const familyOf = (address: string) => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

/** `entry`: a domain, which includes its subdomains, an address, or `*`; each with an optional port. */
function isNamed(url: URL, entry: string): boolean {
  const [, name = entry, port = portOf(url)] = /^(\[.+\]|[^:]+):(\d+)$/.exec(entry) ?? [];
  const domain = name.replace(/^\*?\.|^\[|\]$|\.$/g, '').toLowerCase();
  const isSame = hostOf(url) === domain && !name.startsWith('*');
  return port === portOf(url) && (name === '*' || isSame || hostOf(url).endsWith(`.${domain}`));
}

function isExcepted(url: URL, entry: string): boolean {
  const [address = '', bits] = entry.split('/');
  if (isIP(address) === 0) return isNamed(url, entry);
  const network = new BlockList();
  network.addSubnet(address, Number(bits ?? (isIP(address) === 6 ? 128 : 32)), familyOf(address));
  return network.check(hostOf(url), familyOf(hostOf(url)));
}

function likeFetch(url: URL, env: NodeJS.ProcessEnv): string {
  const entries = (env['no_proxy'] ?? env['NO_PROXY'] ?? '').split(/[,\s]/);
  if (entries.some((entry) => entry !== '' && isNamed(url, entry))) return '';
  const secure = url.protocol === 'https:' && (env['https_proxy'] ?? env['HTTPS_PROXY']);
  return secure || (env['http_proxy'] ?? env['HTTP_PROXY'] ?? '');
}

function likeHttps(url: URL, env: NodeJS.ProcessEnv): string {
  const read = (name: string) => env[name] || env[name.toUpperCase()] || '';
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const matches = (entry: string): boolean => {
    if (entry.startsWith('.')) return `.${host}`.endsWith(entry);
    if (entry.startsWith('*.')) return host.endsWith(entry.slice(1));
    const range = entry.split('-').map((end) => end.trim());
    if (range.length !== 2 || ![host, ...range].every((address) => isIP(address) === 4))
      return ['*', host, `${host}:${portOf(url)}`].includes(entry);
    const [own = 0, first = 0, last = 0] = [host, ...range].map((address) =>
      Buffer.from(address.split('.').map(Number)).readUInt32BE(),
    );
    return first <= own && own <= last;
  };
  const proxy = read(`${url.protocol.slice(0, -1)}_proxy`);
  const entries = read('no_proxy').toLowerCase().split(',');
  return /^https?:\/\//.test(proxy) && !entries.some((entry) => matches(entry.trim())) ? proxy : '';
}

/** The address of the proxy for a request; empty if it goes directly. */
export function chooseProxy(
  url: URL,
  settings: ProxySettings | undefined,
  variables: ProxyVariables,
): string {
  if (settings !== undefined)
    return [...loopback, ...(settings.except ?? [])].some((entry) => isExcepted(url, entry))
      ? ''
      : settings.url;
  if (variables === 'always') return proxyOfHost(url);
  // Only set if this version of Node.js knows NODE_USE_ENV_PROXY or --use-env-proxy, and it is on.
  const { proxyEnv } = globalAgent.options as { proxyEnv?: NodeJS.ProcessEnv };
  if (variables === 'never' || proxyEnv === undefined) return '';
  return (variables === 'like-fetch' ? likeFetch : likeHttps)(url, proxyEnv);
}
