import { globalAgent } from 'node:https';
import { isIP } from 'node:net';
import { bypassesProxy, matchesHost, type ProxySettings, portOfUrl, proxyOfHost } from '@shoal/common';

/**
 * How a request reads `https_proxy` and the like if the setting `proxy` is absent. Installations rely on these
 * differences. `always`: as downloads on nodes do. `like-fetch` and `like-https`: only with `NODE_USE_ENV_PROXY`,
 * by the rules of these two clients of Node.js.
 */
export type ProxyVariables = 'never' | 'always' | 'like-fetch' | 'like-https';

function likeFetch(url: URL, env: NodeJS.ProcessEnv): string {
  const entries = (env['no_proxy'] ?? env['NO_PROXY'] ?? '').split(/[,\s]/);
  if (entries.some((entry) => entry !== '' && matchesHost(url, entry))) return '';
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
      return ['*', host, `${host}:${portOfUrl(url)}`].includes(entry);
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
  if (settings !== undefined) return bypassesProxy(url, settings.except) ? '' : settings.url;
  if (variables === 'always') return proxyOfHost(url);
  // Only set if this version of Node.js knows NODE_USE_ENV_PROXY or --use-env-proxy, and it is on.
  const { proxyEnv } = globalAgent.options as { proxyEnv?: NodeJS.ProcessEnv };
  if (variables === 'never' || proxyEnv === undefined) return '';
  return (variables === 'like-fetch' ? likeFetch : likeHttps)(url, proxyEnv);
}
