import { coerceQuoted } from '../../base/config/coerce-quoted.js';
import { compileSchema, type JsonSchema } from '../../base/config/validator.js';
import { withReferencesAsText } from '../references/parameters.js';
import type { BalancerParams } from '../routing/sites.js';
import type { Params } from '../spec/spec.js';

const text = { type: 'string' };
const number = { type: 'number' };
const flag = { type: 'boolean' };
const list = (items: JsonSchema): JsonSchema => ({ type: 'array', items });
const byName = (additionalProperties: JsonSchema): JsonSchema => ({ type: 'object', additionalProperties });
const mapping = (properties: Record<string, JsonSchema>, ...required: string[]): JsonSchema => ({
  type: 'object',
  properties,
  required,
});
const texts = list(text);

const rules = {
  allow: texts,
  deny: texts,
  passwords: byName({}),
  clientCertificates: texts,
  login: mapping({ backend: text, groups: texts }, 'backend'),
  forwardAuth: mapping({ backend: text, path: text }, 'backend'),
  consumers: mapping(
    {
      allow: texts,
      keys: flag,
      keyHeader: text,
      tokens: mapping({ issuer: text, audience: text }, 'issuer', 'audience'),
    },
    'allow',
  ),
  rateLimit: mapping({ perSecond: number, perConsumer: number, consumers: byName(number) }),
  requestHeaders: byName({}),
  responseHeaders: byName({}),
  hsts: mapping({ days: number }, 'days'),
  cors: mapping({ origins: texts }, 'origins'),
  compress: flag,
  maxBodySize: text,
  readTimeout: text,
  stream: flag,
  maintenance: mapping({ enabled: flag, message: text, except: texts }, 'enabled'),
};
const destination = {
  backend: text,
  split: byName(number),
  redirect: text,
  redirectStatus: number,
  keepPath: flag,
};
const match = { path: text, exact: flag, headers: byName(text) };
const route = mapping({ ...match, ...destination, ...rules, rewrite: text, public: flag });
const site = { hosts: texts, tlsRedirect: flag, routes: list(route), ...destination, ...rules };
const servers = list(mapping({ address: text }, 'address'));

const parameters = {
  listenPort: number,
  tlsPort: number,
  tlsCertificate: {},
  tlsCertificates: list({}),
  ...{ adminPort: {}, healthPort: {}, serverName: {}, proxyProtocol: {}, trustedProxies: {}, protection: {} },
  trustUserHeaders: {},
  tlsRedirect: flag,
  clientCa: {},
  splitCookie: {},
  healthPath: text,
  readyPath: text,
  maxBodySize: text,
  lostTimeout: {},
  readTimeout: {},
  retryOnTimeout: {},
  holdTimeout: {},
  extraConfig: {},
  service: text,
  backendPort: number,
  port: number,
  paths: list(mapping({ path: text, service: text, port: number, rewrite: text }, 'path', 'service', 'port')),
  backends: byName(mapping({ service: text, port: number, servers, hostHeader: text })),
  sites: list(mapping(site, 'hosts')),
  tcp: list(
    mapping(
      { listenPort: number, backend: text, routes: list(mapping({ hosts: texts, backend: text })) },
      'listenPort',
    ),
  ),
} satisfies Record<keyof BalancerParams, JsonSchema>;

const validator = compileSchema<BalancerParams>(mapping(parameters));

/**
 * A service's parameters as those of a load balancer. Each reference becomes a text that names it, such as
 * `{ secret: NAME }`. Undefined if they have another shape, as those of a user's own blueprint may.
 */
export function readBalancerParams(params: Params): BalancerParams | undefined {
  const named = withReferencesAsText({ parameters }, coerceQuoted(validator.schema, params));
  return validator.fits(named) ? named : undefined;
}
