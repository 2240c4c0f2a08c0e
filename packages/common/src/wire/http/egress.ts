import { once } from 'node:events';
import type { Agent, ClientRequest } from 'node:http';
import type { Socket } from 'node:net';
import { checkServerIdentity, TLSSocket } from 'node:tls';
import { getProxyForUrl } from 'proxy-from-env';
import { hostAuthorities } from '../identity/host-authorities.js';

/** Options for requests to servers that may be on the internet. */
export interface EgressOptions {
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
export async function egressOptions(
  url: URL,
  proxy: string = proxyOfHost(url),
  signal?: AbortSignal,
): Promise<EgressOptions> {
  const isSecure = url.protocol === 'https:';
  const authorities = isSecure || proxy.startsWith('https:') ? { ca: await hostAuthorities() } : {};
  if (proxy === '') return { agent: false, ...authorities };
  const toProxy = { ...authorities, ...(signal && { signal }) };
  // Loaded on demand, because most hosts have no proxy.
  if (isSecure) {
    const { HttpsProxyAgent } = await import('https-proxy-agent');
    return {
      agent: afterHandshake(new HttpsProxyAgent(proxy, toProxy)),
      ...authorities,
      // For an IP address, the library would compare the certificate with `localhost`.
      checkServerIdentity: (_name, certificate) =>
        checkServerIdentity(url.hostname.replace(/^\[|\]$/g, ''), certificate),
    };
  }
  const { HttpProxyAgent } = await import('http-proxy-agent');
  return { agent: afterHandshake(new HttpProxyAgent(proxy, toProxy)), ...authorities };
}

interface ProxyAgent extends Agent {
  connect(request: ClientRequest, options: { readonly timeout?: number | undefined }): Promise<Socket>;
}

/**
 * The libraries give a request its socket during the TLS handshake. If the server's part has already arrived,
 * Node.js 26 takes it for the rest of an earlier answer, and fails with "socket hang up".
 */
function afterHandshake(agent: ProxyAgent): Agent {
  const connect = agent.connect.bind(agent);
  agent.connect = async (request, options) => {
    const socket = await connect(request, options);
    if (!(socket instanceof TLSSocket)) return socket;
    const expire = () => socket.destroy(new Error('the TLS handshake timed out'));
    await once(socket.setTimeout(options.timeout ?? 0, expire), 'secureConnect');
    return socket.off('timeout', expire);
  };
  return agent;
}
