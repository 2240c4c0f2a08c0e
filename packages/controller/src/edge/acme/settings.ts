import {
  addressExpected,
  addressPattern,
  durationSchema,
  type JsonSchema,
  type ProxySettings,
  parseDuration,
  ShoalError,
} from '@shoal/common';
import type { Section } from '../../base/config/base-config.js';

/** How TXT records are added and removed: as lego's providers `exec` and `httpreq` do it. */
export type DnsHook =
  | { readonly command: string }
  | { readonly url: string; readonly user?: string; readonly passwordFile?: string };

/** A way to answer DNS-01 challenges. */
export interface DnsProvider {
  readonly name: string;
  readonly hook: DnsHook;
  readonly proxy?: ProxySettings | undefined;
  /** For each call of the hook. */
  readonly timeoutMs: number;
  /** How long the records may take to appear. */
  readonly propagationTimeoutMs: number;
  /** `host:port` of the DNS servers that must have the records. Empty: the name servers of the zone. */
  readonly resolvers: readonly string[];
}

type DnsProviderFile = DnsHook & {
  readonly name: string;
  readonly timeout?: string;
  readonly propagationTimeout?: string;
  readonly resolvers?: readonly string[];
};

/** `acme` in `controller.yaml`. */
export interface AcmeFile {
  readonly dnsProviders?: readonly DnsProviderFile[];
}

/** The settings for ACME. They run commands, so the API can't change them. */
export interface AcmeSettings {
  readonly dnsProviders: readonly DnsProvider[];
}

const path = { type: 'string', pattern: '^/', expected: 'an absolute path' };

const provider = {
  type: 'object',
  additionalProperties: false,
  required: ['name'],
  properties: {
    name: { type: 'string', pattern: '^[a-z0-9-]{1,63}$', expected: "1 to 63 of a-z, 0-9 and '-'" },
    command: path,
    url: {
      type: 'string',
      pattern: '^https?://[^\\s/@?#]+(/[^\\s?#]*)?$',
      expected: 'an address that starts with https:// or http:// and has no user, password or query',
      writeOnly: true,
    },
    user: { type: 'string', minLength: 1 },
    passwordFile: path,
    timeout: durationSchema,
    propagationTimeout: durationSchema,
    resolvers: {
      type: 'array',
      maxItems: 10,
      items: { type: 'string', pattern: addressPattern, expected: addressExpected },
    },
  },
  expected: 'exactly one of command and url',
  oneOf: [{ required: ['command'] }, { required: ['url'] }],
  dependentRequired: { user: ['url', 'passwordFile'], passwordFile: ['user'] },
};

const acmeSchema: JsonSchema = {
  type: 'object',
  additionalProperties: false,
  properties: { dnsProviders: { type: 'array', maxItems: 50, items: provider } },
};

/** @throws ShoalError `invalid_input` for a name that is used twice, or a timeout outside 1s to 30m */
export function readAcmeSettings({ dnsProviders = [] }: AcmeFile, proxy?: ProxySettings): AcmeSettings {
  return {
    dnsProviders: dnsProviders.map((file, index) => {
      const { name, timeout = '1m', propagationTimeout = '2m', resolvers = [], ...hook } = file;
      const where = `acme.dnsProviders[${index}]`;
      if (dnsProviders.findIndex((other) => other.name === name) < index) {
        throw new ShoalError('config-invalid', `${where}.name: "${name}" is used twice`);
      }
      return {
        name,
        hook,
        ...(proxy && { proxy }),
        resolvers,
        timeoutMs: timeoutOf(`${where}.timeout`, timeout),
        propagationTimeoutMs: timeoutOf(`${where}.propagationTimeout`, propagationTimeout),
      };
    }),
  };
}

function timeoutOf(key: string, text: string): number {
  const ms = parseDuration(text);
  if (ms >= 1000 && ms <= 1_800_000) return ms;
  throw new ShoalError('config-invalid', `${key}: expected 1s to 30m, found ${text}`);
}

export const acmeSection: Section<{ readonly acme?: AcmeFile }, { readonly acme?: AcmeSettings }> = {
  schema: { acme: acmeSchema },
  read: ({ acme, proxy }) => (acme ? { acme: readAcmeSettings(acme, proxy) } : {}),
  shared: ({ acme }) => ({ 'acme.dnsProviders': (acme?.dnsProviders ?? []).map(({ name }) => name).sort() }),
};
