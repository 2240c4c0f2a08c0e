import type { Params } from '@shoal/common';
import { listenPort, type Probe } from './sites.js';

/** The ports that only these cases use. Requests to a tunnel reach `tls`, with or without the client's certificate. */
export const rulePorts = {
  tls: 18512,
  tunnel: 18513,
  anonymousTunnel: 18514,
  backend: 18515,
  login: 18516,
} as const;

/** What the cases need from the servers around the load balancers. */
export interface RuleContext {
  /** The address of the backend, the checker and oauth2-proxy. */
  readonly address: string;
  /** A client's address that `deny` lists. */
  readonly denied: string;
  /** A file with a self-signed certificate and its key, for server, client and authority. */
  readonly pem: string;
  /** The cookie of a session of oauth2-proxy. */
  readonly session: string;
}

/** One kind of rule, and how it is measured. */
export interface RuleCase {
  readonly name: string;
  readonly routes: readonly Params[];
  /** The same routes without their rules. */
  readonly without: readonly Params[];
  /** The requests that are measured, with and without the rules. */
  readonly load: readonly Probe[];
  /** Only the load balancer with the rules answers it as expected. */
  readonly proof: Probe;
}

/** The one user. */
export const user = { name: 'ann', password: 'seven herrings in a row' } as const;

const probe = (more: Partial<Probe> = {}): Probe => ({
  host: 'app.example',
  path: '/app/page?id=1',
  expect: /^200 /,
  ...more,
});
const route = { path: '/app', backend: 'app' };
const oneRoute = [route];
const manyRoutes = Array.from({ length: 100 }, (_, index) => ({ path: `/app${index}`, backend: 'app' }));

/** Each kind of rule on one route, then many routes with rules, then a route without rules beside those. */
export function ruleCases({ denied, session }: RuleContext): RuleCase[] {
  const single = (name: string, rules: Params, load: Partial<Probe>, proof: Partial<Probe>): RuleCase => ({
    name,
    routes: [{ ...route, ...rules }],
    without: oneRoute,
    load: [probe(load)],
    proof: probe(proof),
  });
  const allow = [...Array.from({ length: 99 }, (_, index) => `10.${index}.0.0/16`), '127.0.0.0/8'];
  const basic = `Basic ${Buffer.from(`${user.name}:${user.password}`).toString('base64')}`;
  const origin = { Origin: 'https://shop.example' };
  const gzip = { path: '/app/text', headers: { 'Accept-Encoding': 'gzip' } };
  const withRules = manyRoutes.map((one, index) => ({
    ...one,
    allow: [`10.${index}.0.0/16`, '127.0.0.0/8'],
    requestHeaders: { 'X-Team': `team${index}` },
    responseHeaders: { 'X-Route': `${index}` },
  }));
  const many = { routes: withRules, without: manyRoutes, proof: probe({ path: '/app99', expect: /team99/ }) };
  return [
    single('100 addresses', { allow, deny: [denied] }, {}, { from: denied, expect: /^403 / }),
    single(
      'password',
      { passwords: { [user.name]: user.password } },
      { headers: { Authorization: basic } },
      { expect: /^401 / },
    ),
    single(
      'client certificate',
      { clientCertificates: ['app.example'] },
      { port: rulePorts.tunnel },
      { port: rulePorts.anonymousTunnel, expect: /^403 / },
    ),
    single(
      'forward authentication',
      { forwardAuth: { backend: 'checker', path: '/verify', copyHeaders: ['X-Team'] } },
      {},
      { expect: /checked/ },
    ),
    single(
      'login',
      { login: { backend: 'login', groups: ['staff'] } },
      { port: rulePorts.tunnel, headers: { Cookie: session } },
      { port: rulePorts.tunnel, headers: { Accept: 'application/json' }, expect: /^401 / },
    ),
    single(
      '4 headers',
      {
        requestHeaders: { 'X-Team': 'shop', 'X-Debug': '' },
        responseHeaders: { 'X-Frame-Options': 'DENY', 'X-Powered-By': '' },
      },
      {},
      { expect: /DENY.*shop/s },
    ),
    single(
      'CORS',
      { cors: { origins: [origin.Origin] } },
      { headers: origin },
      { headers: origin, expect: /access-control-allow-origin/ },
    ),
    single('compression of 3 kB', { compress: true }, gzip, { ...gzip, expect: /"content-encoding":"gzip"/ }),
    single('rewrite', { rewrite: '/' }, {}, { expect: /\n\/page\?id=1/ }),
    { name: '100 routes with rules', ...many, load: manyRoutes.map(({ path }) => probe({ path })) },
    { name: 'another virtual host beside them', ...many, load: [probe({ host: 'other.example' })] },
  ];
}

/** The parameters of a load balancer with these routes. */
export function ruleParams({ address, pem }: RuleContext, routes: readonly Params[]): Params {
  const at = (port: number) => ({ servers: [{ address: `${address}:${port}` }] });
  const uses = (rule: string) => routes.some((one) => rule in one);
  return {
    backends: {
      app: at(rulePorts.backend),
      ...(uses('forwardAuth') && { checker: at(rulePorts.backend) }),
      ...(uses('login') && { login: at(rulePorts.login) }),
    },
    sites: [
      {
        hosts: ['app.example'],
        tls: pem,
        // These two rules need HTTPS. The others are measured without its cost.
        tlsRedirect: uses('login') || uses('clientCertificates'),
        ...(uses('clientCertificates') && { clientCa: pem }),
        routes,
      },
      { hosts: ['other.example'], backend: 'app' },
    ],
    listenPort,
    tlsPort: rulePorts.tls,
    listenOn: 'node',
  };
}
