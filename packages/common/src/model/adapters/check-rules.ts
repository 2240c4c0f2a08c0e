import { accessRules, levelsOf, type Rules, type SiteRoute, type VirtualHost } from '../routing/sites.js';
import { withinNetworksFilter } from '../template/networks-filter.js';
import { type CheckContext, httpBackendMistakes, type Mistakes } from './check-backends.js';

const reserved = /^(host|connection|upgrade|te|expect|keep-alive|content-length|transfer-encoding)$/i;
const isNeeded = 'the load balancer needs this header as it is';
const needsTls = 'needs HTTPS; set tls on this virtual host, or tlsCertificate';

/** For the rules that `own` sets: a route of the virtual host, or the virtual host itself. */
export function* ruleMistakes(
  context: CheckContext,
  at: string,
  site: VirtualHost,
  own: SiteRoute,
): Mistakes {
  if (own.public && accessRules.some((name) => name !== 'deny' && own[name]))
    yield `${at}.public: a public route has no access rules except deny; remove public, or the rules`;
  yield* networkMistakes(at, site, own);
  yield* tlsMistakes(context, at, site, own);
  yield* checkerMistakes(context, at, site, own);
  yield* consumerMistakes(context, at, site, own);
  for (const [index, name] of own.forwardAuth?.copyHeaders?.entries() ?? [])
    if (reserved.test(name)) yield `${at}.forwardAuth.copyHeaders.${index}: ${isNeeded}`;
  yield* headerMistakes(at, own, 'requestHeaders');
  yield* headerMistakes(at, own, 'responseHeaders');
  if (own.cors?.credentials && own.cors.origins.includes('*'))
    yield `${at}.cors.credentials: browsers send no cookies to "*"; list the origins`;
  if (own.maxBodySize && own.headers)
    yield `${at}.maxBodySize: the limit goes by the path; set it on the virtual host, or on a route without headers`;
}

function* networkMistakes(at: string, site: Rules, { allow, deny = [] }: Rules): Mistakes {
  const useless = allow ? withinNetworksFilter(allow, [...(site.deny ?? []), ...deny]) : [];
  for (const network of useless.slice(0, 3))
    yield `${at}.allow.${allow?.indexOf(network)}: ${network} never gets in, because deny has it too, and deny wins`;
  for (const [list, networks] of Object.entries({ allow, deny }))
    if (networks?.includes('::/0'))
      yield `${at}.${list}: haproxy would count IPv4 clients as part of ::/0; for all public IPv6 addresses, use 2000::/3`;
}

function* tlsMistakes({ params }: CheckContext, at: string, site: VirtualHost, own: Rules): Mistakes {
  const { clientCertificates, hsts } = own;
  const hasTls = site.tls || params.tlsCertificate;
  if (clientCertificates && !hasTls) yield `${at}.clientCertificates: this rule ${needsTls}`;
  else if (clientCertificates && !site.clientCa && !params.clientCa)
    yield `${at}.clientCertificates: this rule needs clientCa: the authority that signs the clients' certificates`;
  // A proxy in front may end TLS.
  const direct = params.trustedProxies?.length ? {} : own;
  if (direct.login && !hasTls) yield `${at}.login: a login ${needsTls}`;
  else if (direct.login && !(site.tlsRedirect ?? params.tlsRedirect))
    yield `${at}.login: a login only works over HTTPS; set tlsRedirect to true`;
  if (direct.hsts && !hasTls) yield `${at}.hsts: this rule ${needsTls}`;
  if (hsts?.preload && (hsts.days < 365 || !hsts.subdomains))
    yield `${at}.hsts.preload: browsers' list needs subdomains: true, and at least 365 days`;
}

function* checkerMistakes(context: CheckContext, at: string, site: VirtualHost, own: SiteRoute): Mistakes {
  const { login, forwardAuth } = own;
  for (const [rule, checker] of Object.entries({ login, forwardAuth })) {
    if (checker === undefined) continue;
    yield* httpBackendMistakes(
      context,
      `${at}.${rule}.backend`,
      checker.backend,
      rule === 'login' ? '4180' : 'PORT',
    );
    if (own.redirect && !('routes' in own))
      yield `${at}.${rule}: this rule is never used, because a redirect doesn't ask for it; protect the redirect's target`;
  }
  if (login && forwardAuth) yield `${at}.forwardAuth: expected only one of login and forwardAuth`;
  const used = levelsOf(site).findLast((level) => level.login)?.login;
  if (login && login.backend !== used?.backend)
    yield `${at}.login.backend: a virtual host has one backend for logins, and this one already uses "${used?.backend}"`;
  if (used && own.path?.split('/')[1] === 'oauth2')
    yield `${at}.path: this route is never used, because the login takes /oauth2`;
}

function* consumerMistakes(
  { isHaproxy }: CheckContext,
  at: string,
  site: VirtualHost,
  own: SiteRoute,
): Mistakes {
  const { consumers, rateLimit } = own;
  for (const [rule, value] of Object.entries({ consumers, rateLimit }))
    if (value && !isHaproxy)
      yield `${at}.${rule}: nginx-lb lacks API keys, tokens and limits for the whole cluster; use the blueprint haproxy`;
  if (consumers?.keys === false && !consumers.tokens)
    yield `${at}.consumers.keys: without keys, consumers need tokens`;
  if (
    consumers?.keyHeader &&
    (reserved.test(consumers.keyHeader) ||
      /^(authorization|cookie|x-forwarded-.*)$/i.test(consumers.keyHeader))
  )
    yield `${at}.consumers.keyHeader: this header has another meaning; choose one such as X-Api-Key`;
  const levels = own === site ? levelsOf(site) : [own, ...(own.public ? [] : [site])];
  if ((rateLimit?.perConsumer || rateLimit?.consumers) && !levels.some((level) => level.consumers))
    yield `${at}.rateLimit: a limit for consumers needs the rule consumers, which tells them apart`;
}

function* headerMistakes(at: string, own: Rules, list: 'requestHeaders' | 'responseHeaders'): Mistakes {
  const seen = new Set<string>();
  for (const [name, value] of Object.entries(own[list] ?? {})) {
    const lower = name.toLowerCase();
    let mistake = list === 'responseHeaders' ? responseHeaderMistake(lower, String(value)) : undefined;
    if (seen.has(lower)) mistake = 'this header is listed twice; names ignore case';
    if (reserved.test(name))
      mistake = `${isNeeded}${lower === 'host' ? "; use the backend's hostHeader" : ''}`;
    if (mistake !== undefined) yield `${at}.${list}.${name}: ${mistake}`;
    seen.add(lower);
  }
}

function responseHeaderMistake(name: string, value: string): string | undefined {
  if (value.includes('{ secret: ')) return 'every client would see this secret';
  if (/^(date|content-type|location|set-cookie)$/.test(name)) return 'only the backend can set this header';
  if (name === 'server' && value !== '') return 'this header can only be removed, with ""';
  if (name === 'strict-transport-security') return 'use the rule hsts for this header';
  return name.includes('access-control-') ? 'use the rule cors for this header' : undefined;
}
