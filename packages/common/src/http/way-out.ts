import type { Agent } from 'node:http';
import { checkServerIdentity } from 'node:tls';
import { getProxyForUrl } from 'proxy-from-env';
import { hostAuthorities } from '../identity/host-authorities.js';

/** Options for requests to servers that may be on the internet. */
export interface WayOut {
  readonly agent: Agent | false;
  readonly ca?: string[];
  readonly checkServerIdentity?: typeof checkServerIdentity;
}

/** The proxy that the host's variables name for an address; empty if there is none. */
export function proxyOfHost(url: URL): string {
  return getProxyForUrl(url.href);
}

/**
 * Uses the host's settings: the proxy in `http_proxy` or `https_proxy`, except for hosts in `no_proxy`, and
 * the authorities that the host trusts. `proxy` replaces the host's; `signal` closes the connection to it.
 */
export async function wayOut(
  url: URL,
  proxy: string = proxyOfHost(url),
  signal?: AbortSignal,
): Promise<WayOut> {
  const isSecure = url.protocol === 'https:';
  const authorities = isSecure || proxy.startsWith('https:') ? { ca: await hostAuthorities() } : {};
  if (proxy === '') return { agent: false, ...authorities };
  const toProxy = { ...authorities, ...(signal && { signal }) };
  // Loaded on demand, because most hosts have no proxy.
  if (isSecure) {
    const { HttpsProxyAgent } = await import('https-proxy-agent');
    return {
      agent: new HttpsProxyAgent(proxy, toProxy),
      ...authorities,
      // For an IP address, the library would compare the certificate with `localhost`.
      checkServerIdentity: (_name, certificate) =>
        checkServerIdentity(url.hostname.replace(/^\[|\]$/g, ''), certificate),
    };
  }
  const { HttpProxyAgent } = await import('http-proxy-agent');
  return { agent: new HttpProxyAgent(proxy, toProxy), ...authorities };
}
