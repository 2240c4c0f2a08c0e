import type { Params } from '@shoal/common';
import { t } from 'tap';
import { type Balancer, balancers } from '../balancers.test.support.js';
import { blueprints, problems, problemsOfSpec, routes, site, web } from './checks.test.support.js';

const backend = (own: Params): Params => ({ ...site({ backend: 'web' }), backends: { web: own } });
const tcp = (...list: Params[]): Params => ({ backends: { web }, tcp: list });

const refused: readonly (readonly [Params, string | RegExp])[] = [
  [{}, 'service: there is nothing to serve; set sites, tcp, or service with backendPort'],
  [
    { ...tcp({ listenPort: 5000, backend: 'web' }), backends: { web: { ...web, primaryOnly: true } } },
    /^backends.web.primaryOnly: needs checkPath/,
  ],
  [
    { service: 'portless' },
    'missing parameter "backendPort": the TCP port of service "portless" on its nodes',
  ],
  [{ ...site({ backend: 'web' }), port: 80 }, /^port: .* the load balancer's own port is listenPort/],
  [{ ...site({ backend: 'web' }), paths: [{ path: '/a', ...web }] }, 'paths only work together with service'],
  [{ ...web, proxyProtocol: true }, 'proxyProtocol: PROXY protocol needs trustedProxies'],
  [{ ...web, readyPath: '/.shoal/health' }, 'readyPath: /.shoal/health is also healthPath'],
  [{ ...web, healthPort: 80 }, 'healthPort: this load balancer already uses port 80'],
  [backend({}), 'backend "web" needs service and port, or servers'],
  [backend({ service: 'web' }), 'backend "web" needs port'],
  [backend({ ...web, servers: [{ address: 'a:1' }] }), 'has both service and servers'],
  [backend({ port: 1, servers: [{ address: 'a:1' }] }), 'port and weights are for a service'],
  [backend({ servers: [{ address: 'http://a' }] }), 'expected host:port'],
  [backend({ servers: [{ address: 'a:65536' }] }), 'expected host:port'],
  [backend({ ...web, tls: { serverName: 'a', ca: 'cluster' } }), 'also set clientCertificate'],
  [site({}), 'sites[0]: a virtual host needs backend, split, redirect or routes'],
  [site({ backend: 'wbe' }), 'sites[0].backend: unknown backend "wbe"; did you mean "web"?'],
  [{ sites: [{ hosts: ['a'], backend: 'web' }] }, 'add it to backends: web: { service: web, port: PORT }'],
  [site({ backend: 'web', redirect: '/' }), 'expected only one of backend, split and redirect'],
  [site({ split: { web: 90 } }), 'expected shares that add up to 100, found 90'],
  [site({ split: { web: 90, next: 10 } }), 'sites[0].split.next: unknown backend "next"'],
  [site({ backend: 'web', splitBy: 'ip' }), 'splitBy only works with split'],
  [site({ backend: 'web', keepPath: true }), 'only work with redirect'],
  [site({ redirect: 'https://b.example/', keepPath: true }), 'leave out the slash at the end'],
  [site({ redirect: '/$host"' }), 'expected a path or URL'],
  [site({ backend: 'web', hosts: ['a.example:8080'] }), 'without a port'],
  [site({ backend: 'web', hosts: ['münchen.example'] }), 'international names as xn--'],
  [routes({ path: '/a' }), 'sites[0].routes[0]: a route needs backend, split or redirect'],
  [routes({ path: '/a/', backend: 'web' }), 'leave out the slash at the end'],
  [routes({ redirect: '/', rewrite: '/' }), 'rewrite only works with backend or split'],
  [routes({ headers: { 'X-A': "1'\nx" }, backend: 'web' }), 'expected text in quotes'],
  [
    routes({ path: '/a', backend: 'web' }, { path: '/a/b', exact: true, backend: 'web' }),
    'routes[1]: this route is never used, because an earlier one matches all requests for /a; move it up',
  ],
  [
    routes({ backend: 'web' }, { headers: { A: '1' }, backend: 'web' }),
    'routes[1]: this route is never used',
  ],
  [
    {
      backends: { web },
      sites: [1, 2, 3, 4, 5, 6].map((n) => ({ hosts: [`h${n}`], routes: Array(100).fill({}) })),
    },
    'sites: expected at most 500 routes in all virtual hosts together, found 600',
  ],
  [tcp({ listenPort: 5000 }), 'tcp[0]: a TCP service needs backend or routes'],
  [tcp({ listenPort: 5000, backend: 'db' }), 'tcp[0].backend: unknown backend "db"'],
  [tcp({ listenPort: 80, backend: 'web' }), 'tcp[0].listenPort: this load balancer already uses port 80'],
  [tcp({ listenPort: 5000, backend: 'web', proxyProtocol: true }), 'needs trustedProxies'],
  [
    tcp({ listenPort: 5000, routes: [{ hosts: ['a.example', 'A.example'], backend: 'web' }] }),
    'host name "A.example" is already used on port 5000',
  ],
  [
    { ...tcp({ listenPort: 5000, backend: 'web' }), backends: { web: { ...web, sticky: 'cookie' } } },
    'has settings that only work for virtual hosts',
  ],
];

for (const balancer of balancers) {
  t.test(`${balancer} names the place of a repeated host name and of a missing service`, async (t) => {
    const spec = `cluster: test
services:
  web: { blueprint: nginx, nodes: all }
  lb:
    blueprint: ${balancer}
    nodes: all
    params:
      backends:
        shop: { service: webs, port: 8080 }
      sites:
        - { hosts: [shop.example], backend: shop }
        - { hosts: [www.example, Shop.example], backend: shop }
`;
    t.same(await problemsOfSpec(spec), [
      '9:26 services.lb.params.backends.shop.service: unknown service "webs"; did you mean "web"?',
      '12:34 services.lb.params.sites[1].hosts[1]: host name "Shop.example" is already used by sites[0]; list each name once, and use routes to divide a virtual host',
    ]);
  });

  t.test(`${balancer} doesn't call an empty host name a duplicate`, async (t) => {
    const found = await problems(balancer, { sites: [{ hosts: [''], redirect: 'https://example.com' }] });
    t.match(found.join(), /hosts\[0\]: expected/);
    t.notMatch(found.join(), /already used/);
  });

  t.test(`${balancer} refuses each mistake with one message`, async (t) => {
    for (const [params, message] of refused) {
      const found = await problems(balancer, params);
      t.match([found.length, ...found], [1, message], String(message));
    }
  });

  t.test(
    `${balancer} accepts both names of the backends' port, and routes that overlap in part`,
    async (t) => {
      t.same(await problems(balancer, web), []);
      t.same(await problems(balancer, { service: 'web' }), [], 'or neither');
      t.same(await problems(balancer, { service: 'web', backendPort: 8080 }), []);
      const paths = [
        { path: '/a', exact: true },
        { path: '/a', headers: { A: '1' } },
        { path: '/a' },
        { path: '/ab' },
      ];
      t.same(await problems(balancer, routes(...paths.map((route) => ({ ...route, backend: 'web' })))), []);
    },
  );
}

t.test('what only one of them can do is refused by the other', async (t) => {
  const [mirror, check] = [
    backend({ ...web, mirror: { backend: 'web' } }),
    backend({ ...web, checkPath: '/' }),
  ];
  t.match(await problems('haproxy', mirror), [
    "haproxy can't mirror requests; use split, or the blueprint nginx-lb",
  ]);
  t.same(await problems('nginx-lb', mirror), []);
  t.match(await problems('nginx-lb', check), ["nginx-lb doesn't check servers by itself"]);
  t.same(await problems('haproxy', check), []);
  t.match(await problems('nginx-lb', { ...site({ backend: 'web' }), serverName: 'a.example' }), [
    'already used by serverName',
  ]);
});

t.test('wrong protection is refused', async (t) => {
  for (const blueprint of [...balancers, 'nginx']) {
    const found = (protection: Params, extraConfig = '') =>
      problems(blueprint, { ...(blueprint === 'nginx' ? {} : web), protection, extraConfig });
    t.match(await found({ allow: ['office'] }), ['an address or a network such as 10.0.0.0/8']);
    t.match(await found({ maxHeaderSize: '1m' }), ['a size from 1k to 30k']);
    t.match(await found({ client: { requestsPerSecond: 0 } }), ['protection.client.requestsPerSecond']);
    const own = blueprint === 'haproxy' ? 'http-request track-sc0 src' : 'limit_req zone=own;';
    t.match(await found({ mode: 'enforce' }, own), [
      /can't work together with .* in extraConfig; remove those/,
    ]);
    t.same([await found({}, own), await found({ mode: 'off' }, own)], [[], []]);
  }
});

t.test("extraConfig that can't hold together with Shoal's settings is refused", async (t) => {
  const admin = routes({ path: '/admin', backend: 'web' });
  const paths = { ...web, paths: [{ path: '/admin', ...web, rewrite: '/' }] };
  const proxy = { upstreams: ['127.0.0.1:1'] };
  const cases: readonly (readonly [string, Params, string, RegExp?])[] = [
    ['nginx-lb', admin, 'location /admin { deny all; }', /route \/admin .* write "location \^~ \/admin"/],
    ['nginx-lb', admin, 'gzip on; location\t"/admin/users"{ deny all; }', /route \/admin/],
    ['nginx-lb', admin, 'location /ad { deny all; }', /route \/admin/],
    ['nginx-lb', admin, 'location ^~ /admin { deny all; }\n# gzip on; location /admin {}'],
    ['nginx-lb', admin, 'location /administrator { deny all; } location = /admin { deny all; }'],
    ['nginx-lb', paths, 'location ^~ /admin { deny all; }', /paths\[0\]/],
    ['nginx-lb', paths, 'location /admin/users { deny all; }'],
    ['nginx-lb', web, 'include /etc/nginx/proxy_params;', /proxy_params/],
    ['nginx', proxy, 'location /a { include proxy_params; }', /proxy_params/],
    ['nginx', proxy, '# include proxy_params;'],
    ['nginx', {}, 'location /a { include proxy_params; }'],
    ['haproxy', web, 'http-request  allow if { src 10.0.0.0/8 }', /http-request deny unless/],
    ['haproxy', web, 'timeout client 5s\n  backend own', /starts a new section/],
    ['haproxy', paths, 'http-request deny if { path_beg /admin/users }', /paths\[0\] rewrites \/admin/],
    ['haproxy', paths, '# backend own\nhttp-request deny if { path_beg /administrator }'],
  ];
  for (const [blueprint, params, extraConfig, expected] of cases) {
    const found = await problems(blueprint, { ...params, extraConfig });
    t.match(found.join('\n'), expected ?? /^$/, extraConfig);
  }
});

t.test('both have the same parameters for routing', async (t) => {
  const shared = (balancer: Balancer) => {
    const { parameters = {} } = blueprints.get(balancer) ?? {};
    const names = [
      'service',
      'backendPort',
      'backends',
      'sites',
      'tcp',
      'proxyProtocol',
      'readyPath',
      'healthPort',
    ];
    return names.map((name) => parameters[name]);
  };
  t.notOk(shared('haproxy').some((part) => !part));
  t.strictSame(shared('haproxy'), shared('nginx-lb'));
});
