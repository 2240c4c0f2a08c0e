import type { Params } from '@shoal/common';
import type { LoadRequest } from '../../../load/report.js';

// The ten sites of alone/edge-sites.test.ts and of the benchmark `routing`.

/** The ports of the backends. Where there are two, a change moves from the first to the second. */
export const ports = {
  web: 8080,
  identity: 8100,
  chat: [8101, 8102],
  grpc: [8103, 8104],
  database: [8105, 8106],
  legacy: [8107, 8108],
  /** With a certificate. */
  secure: 8443,
  /** The load balancers' port for the TCP service. */
  tcp: 5432,
} as const;

/** One change of a route. The answers show which configuration a request met. */
export interface Change {
  readonly site: string;
  readonly what: string;
  /** The request that uses the route; none for WebSockets, gRPC and TCP. */
  readonly request?: LoadRequest;
  readonly before: string;
  readonly after: string;
}

/** The host names of the sites. The TCP service is the tenth. */
export const hostNames: readonly string[] = [
  'shop',
  'blog',
  'docs',
  'login',
  'chat',
  'grpc',
  'legacy',
  'canary',
  'www',
].map((name) => `${name}.example`);

const get = (site: string, path: string, more: Partial<LoadRequest> = {}): LoadRequest => ({
  host: `${site}.example`,
  path,
  ...more,
});

/** In the order in which they are made. */
export const changes: readonly Change[] = [
  {
    site: 'shop',
    what: 'a path moves to another service',
    request: get('shop', '/app/cart'),
    before: 'shop shop.example/app/cart',
    after: 'docs shop.example/app/cart',
  },
  {
    site: 'blog',
    what: 'a path is rewritten',
    request: get('blog', '/app/post'),
    before: 'blog blog.example/app/post',
    after: 'blog blog.example/app/v2/post',
  },
  {
    site: 'docs',
    what: 'a header chooses another service',
    request: get('docs', '/app/page', { headers: { 'X-Preview': 'yes' } }),
    before: 'docs docs.example/app/page',
    after: 'blog docs.example/app/page',
  },
  {
    site: 'login',
    what: 'the path of sticky sessions is rewritten',
    request: get('login', '/identity/account', { browsers: 20, weight: 2 }),
    before: 'identity /identity/account',
    after: 'identity /v2/account',
  },
  {
    site: 'login',
    what: '/ redirects elsewhere',
    request: get('login', '/', { status: 302 }),
    before: '/identity',
    after: '/identity/account',
  },
  { site: 'chat', what: 'WebSockets go to another port', before: 'chat 8101', after: 'chat 8102' },
  { site: 'grpc', what: 'gRPC goes to another port', before: 'grpc 8103', after: 'grpc 8104' },
  { site: 'database', what: 'TCP goes to another port', before: 'database 8105', after: 'database 8106' },
  {
    site: 'legacy',
    what: 'the external server is replaced',
    request: get('legacy', '/'),
    before: 'legacy 8107',
    after: 'legacy 8108',
  },
  {
    site: 'canary',
    what: 'the split goes from 90:10 to 0:100',
    request: get('canary', '/app/'),
    before: 'shop canary.example/app/',
    after: 'blog canary.example/app/',
  },
  {
    site: 'www',
    what: 'the site redirects elsewhere',
    request: get('www', '/news', { status: 301 }),
    before: 'https://shop.example/news',
    after: 'https://blog.example/news',
  },
];

/** The routing parameters of a load balancer. */
export type Routing = {
  readonly backends: Readonly<Record<string, Params>>;
  readonly sites: readonly Params[];
  readonly tcp: readonly Params[];
};

/** The parameters for haproxy and nginx-lb after the first `made` changes. `outside`: the external server's host. */
export function routing(made: number, outside: string): Routing {
  const has = (site: string, nth = 0): boolean =>
    changes.slice(0, made).filter((change) => change.site === site).length > nth;
  const port = (site: 'chat' | 'grpc' | 'database' | 'legacy'): number => ports[site][has(site) ? 1 : 0];
  const site = (name: string, rest: Params): Params => ({ hosts: [`${name}.example`], ...rest });
  return {
    backends: {
      shop: { service: 'shop', port: ports.web },
      blog: { service: 'blog', port: ports.web },
      docs: { service: 'docs', port: ports.web },
      identity: { service: 'app', port: ports.identity, sticky: 'cookie' },
      chat: { service: 'app', port: port('chat') },
      grpc: { service: 'app', port: port('grpc') },
      database: { service: 'app', port: port('database') },
      legacy: { servers: [{ address: `${outside}:${port('legacy')}` }] },
    },
    sites: [
      site('shop', { backend: 'shop', routes: has('shop') ? [{ path: '/app/cart', backend: 'docs' }] : [] }),
      site('blog', {
        backend: 'blog',
        routes: has('blog') ? [{ path: '/app', backend: 'blog', rewrite: '/app/v2' }] : [],
      }),
      site('docs', {
        backend: 'docs',
        routes: has('docs') ? [{ headers: { 'X-Preview': 'yes' }, backend: 'blog' }] : [],
      }),
      site('login', {
        routes: [
          { path: '/', exact: true, redirect: has('login', 1) ? '/identity/account' : '/identity' },
          { path: '/identity', backend: 'identity', ...(has('login') ? { rewrite: '/v2' } : {}) },
        ],
      }),
      site('chat', { backend: 'chat' }),
      site('grpc', { backend: 'grpc' }),
      site('legacy', { backend: 'legacy' }),
      site('canary', { split: has('canary') ? { shop: 0, blog: 100 } : { shop: 90, blog: 10 } }),
      site('www', {
        redirect: `https://${has('www') ? 'blog' : 'shop'}.example`,
        redirectStatus: 301,
        keepPath: true,
      }),
    ],
    tcp: [{ listenPort: ports.tcp, backend: 'database' }],
  };
}
