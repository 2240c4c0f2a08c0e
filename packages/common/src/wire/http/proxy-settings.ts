import { isIP } from 'node:net';
import type { JsonSchema } from '../../base/config/validator.js';
import { ShoalError } from '../../base/errors/shoal-error.js';

/** `proxy` in `controller.yaml` and `agent.yaml`: the HTTP proxy for requests to other systems. */
export interface ProxySettings {
  readonly url: string;
  readonly user?: string;
  readonly passwordFile?: string;
  /** Reached without the proxy: domains with their subdomains, addresses, and networks. */
  readonly except?: readonly string[];
}

/** JSON Schema of `ProxySettings`. */
export const proxySchema: JsonSchema = {
  type: 'object',
  additionalProperties: false,
  required: ['url'],
  properties: {
    // No pattern: its message would repeat a password in the address.
    url: { type: 'string' },
    user: { type: 'string', pattern: '^[^:]+$', expected: 'a name without a colon' },
    passwordFile: { type: 'string', pattern: '^/', expected: 'an absolute path' },
    except: { type: 'array', items: { type: 'string' } },
  },
};

function isException(entry: string): boolean {
  const [, address = '', bits = '0'] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(entry) ?? [];
  if (isIP(address) !== 0) return Number(bits) <= (isIP(address) === 4 ? 32 : 128);
  return /^((\*?\.)?[\w-]+(\.[\w-]+)*\.?|\[[\da-f:]+\])(:\d{1,5})?$/i.test(entry);
}

function mistakeIn({ url, user, passwordFile, except = [] }: ProxySettings): string | undefined {
  if (url.includes('@')) return 'proxy.url: expected no login in the address; use user and passwordFile';
  if (!/^https?:\/\/[^/?#\s]+\/?$/.test(url) || URL.parse(url) === null)
    return `proxy.url: expected an address such as http://proxy.example.com:3128, found ${url}`;
  if ((user === undefined) !== (passwordFile === undefined))
    return 'proxy: expected both user and passwordFile, or neither';
  const wrong = except.find((entry) => !isException(entry));
  if (wrong === undefined) return undefined;
  return `proxy.except: expected one domain, address or network in each entry, such as example.com or 10.0.0.0/8, found "${wrong}"`;
}

/** @throws ShoalError `invalid_input` */
export function checkProxySettings(settings: ProxySettings): void {
  const mistake = mistakeIn(settings);
  if (mistake !== undefined) throw new ShoalError('config-invalid', mistake);
}
