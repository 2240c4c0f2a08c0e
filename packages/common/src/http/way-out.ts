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

/**
 * Uses the host's settings: the proxy in `http_proxy` or `https_proxy`, except for hosts in `no_proxy`, and
 * the authorities that the host trusts.
 */
export async function wayOut(url: URL): Promise<WayOut> {
  const proxy = getProxyForUrl(url.href);
  const isSecure = url.protocol === 'https:';
  const authorities = isSecure || proxy.startsWith('https:') ? { ca: await hostAuthorities() } : {};
  if (proxy === '') return { agent: false, ...authorities };
  // Loaded on demand, because most hosts have no proxy.
  if (isSecure) {
    const { HttpsProxyAgent } = await import('https-proxy-agent');
    return {
      agent: new HttpsProxyAgent(proxy, authorities),
      ...authorities,
      // For an IP address, the library would compare the certificate with `localhost`.
      checkServerIdentity: (_name, certificate) =>
        checkServerIdentity(url.hostname.replace(/^\[|\]$/g, ''), certificate),
    };
  }
  const { HttpProxyAgent } = await import('http-proxy-agent');
  return { agent: new HttpProxyAgent(proxy, authorities), ...authorities };
}
