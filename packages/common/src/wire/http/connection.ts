import { Agent as PlainAgent } from 'node:http';
import { Agent, type RequestOptions } from 'node:https';
import { createSecureContext, type SecureContext } from 'node:tls';
import { sha256 } from '../../base/files/sha256.js';
import { hostAuthorities } from '../identity/host-authorities.js';
import { egressOptions } from './egress.js';

/** Whom a request trusts, and its client certificate. All are PEM. Default: the host's authorities. */
export interface Trust {
  /** Instead of the host's authorities. */
  readonly ca?: string | undefined;
  /** In addition to them. */
  readonly extraCa?: string | undefined;
  /** Accepts any certificate. */
  readonly insecure?: boolean | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
}

/** Node.js would hand a connection that one context has verified to another, so each has its own pool. */
interface Secured {
  readonly secureContext: SecureContext;
  readonly pool: Agent;
}

const pooling = { keepAlive: true, timeout: 5000 };
const plainPool = new PlainAgent(pooling);
const mostKept = 16;
const kept = new Map<string, Secured>();

/** Parsing a host's authorities blocks the process for tens of milliseconds, so the result is kept. */
async function securedBy({ ca: own, extraCa, insecure, cert, key }: Trust): Promise<Secured> {
  const ca = insecure ? [] : own ? [own] : [...(await hostAuthorities()), ...(extraCa ? [extraCa] : [])];
  const id = sha256([cert, key, ...ca].join('\0'));
  const secured = kept.get(id) ?? {
    secureContext: createSecureContext({ ca, cert, key }),
    pool: new Agent(pooling),
  };
  if (!kept.has(id) && kept.size >= mostKept) kept.clear();
  kept.set(id, secured);
  return secured;
}

/** The options with which Node.js connects to `url`. `proxy`: its address with the login, or empty. */
export async function connectionTo(
  url: URL,
  proxy: string,
  { trust = {}, keepAlive = false }: { readonly trust?: Trust; readonly keepAlive?: boolean },
  signal: AbortSignal,
): Promise<RequestOptions> {
  const { pool = plainPool, ...context } =
    url.protocol === 'https:' ? await securedBy(trust) : { pool: undefined };
  const { ca: _, ...way } =
    proxy === '' ? { agent: keepAlive && pool, ca: [] } : await egressOptions(url, proxy, signal);
  return { ...way, ...context, rejectUnauthorized: trust.insecure !== true };
}
